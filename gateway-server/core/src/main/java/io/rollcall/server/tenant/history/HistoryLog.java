package io.rollcall.server.tenant.history;

import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;

/**
 * The latest entries of one kind about a namespace's past, which are stored in one record. Immutable.
 *
 * @param <T> the implementing record
 */
public interface HistoryLog<T extends HistoryLog<T>> {
    int MAX_ENTRIES = 50;

    /**
     * The estimated memory, in bytes, for each character of a log's JSON form. The cache holds each log twice, as JSON
     * and as objects, and each copy needs up to two bytes per character.
     */
    long BYTES_PER_CHARACTER = 4;

    Ref namespace();

    int size();

    T withoutOldest();

    default long estimatedBytes() {
        return BYTES_PER_CHARACTER * StoredRecords.toJson(this).length();
    }
}
