package io.rollcall.client;

import java.util.OptionalInt;

/** Decodes the protocol fields that name either a node or no node. */
final class WireIds {
    private WireIds() {}

    /** Decodes a field with explicit presence. */
    static OptionalInt of(boolean isPresent, int id) {
        return isPresent ? OptionalInt.of(id) : OptionalInt.empty();
    }

    /** Like {@link #of(boolean, int)}, but also accepts the field of an older gateway, in which 0 means no node. */
    static OptionalInt of(boolean isPresent, int id, int legacyId) {
        return isPresent ? OptionalInt.of(id) : of(legacyId != 0, legacyId);
    }
}
