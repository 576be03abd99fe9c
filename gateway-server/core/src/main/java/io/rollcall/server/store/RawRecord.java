package io.rollcall.server.store;

import io.rollcall.server.store.records.RecordStore;

/**
 * A record of the {@link io.rollcall.server.store.records.RecordStore}. The kind is a string, so that a backup also preserves the
 * kinds that this version does not use.
 */
public record RawRecord(String kind, String key, String json) {
    public boolean hasKind(RecordStore.Kind expected) {
        return kind.equals(expected.name());
    }

    /** Omits the value, which may contain a password hash. */
    @Override
    public String toString() {
        return "RawRecord[" + kind + ", " + key + "]";
    }
}
