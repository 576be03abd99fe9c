package io.rollcall.server.store;

import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** An editable copy of a store's records, for the commands that run without a gateway. Not thread-safe. */
public final class RecordSet {
    private final Table<String, String, String> json = TreeBasedTable.create();
    private final SortedSet<String> damaged = new TreeSet<>();

    public RecordSet(List<RawRecord> records) {
        records.forEach(record -> json.put(record.kind(), record.key(), record.json()));
    }

    /** Returns whether the record exists, even if it is damaged. */
    public boolean contains(Kind kind, String key) {
        return json.contains(kind.name(), key);
    }

    /** Returns the sorted keys of a kind, including those of damaged records. */
    public List<String> keys(Kind kind) {
        return List.copyOf(json.row(kind.name()).keySet());
    }

    /** Returns empty if the record is missing or {@linkplain #damaged damaged}. */
    public <T> Optional<T> find(Kind kind, String key, Class<T> type) {
        String value = json.get(kind.name(), key);
        try {
            return value == null ? Optional.empty() : Optional.of(StoredRecords.fromJson(kind, value, type));
        } catch (IOException _) {
            damaged.add(kind + " record " + key);
            return Optional.empty();
        }
    }

    /** Returns a copy of the undamaged records of a kind, by key. */
    public <T> SortedMap<String, T> all(Kind kind, Class<T> type) {
        SortedMap<String, T> all = new TreeMap<>();
        keys(kind).forEach(key -> find(kind, key, type).ifPresent(value -> all.put(key, value)));
        return all;
    }

    public void put(Kind kind, String key, Object value) {
        json.put(kind.name(), key, StoredRecords.toJson(value));
    }

    /** Copies a record from another set without parsing it. Does nothing if that set lacks the record. */
    public void copy(Kind kind, String key, RecordSet from) {
        Optional.ofNullable(from.json.get(kind.name(), key)).ifPresent(value -> json.put(kind.name(), key, value));
    }

    public void remove(Kind kind, String key) {
        json.remove(kind.name(), key);
    }

    /** Describes each record that was requested, but could not be parsed. */
    public List<String> damaged() {
        return List.copyOf(damaged);
    }

    public List<RawRecord> toList() {
        List<RawRecord> records = new ArrayList<>();
        json.rowMap().forEach((kind, row) -> row.forEach((key, value) -> records.add(new RawRecord(kind, key, value))));
        return records;
    }
}
