package io.rollcall.client;

import java.util.OptionalInt;

/** Decodes the protocol fields that name either a node or no node. */
final class WireIds {
    private WireIds() {}

    /** Decodes a field with explicit presence. */
    static OptionalInt of(boolean isPresent, int id) {
        return isPresent ? OptionalInt.of(id) : OptionalInt.empty();
    }
}
