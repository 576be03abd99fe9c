package io.rollcall.adminui;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.rollcall.adminui.ConsoleStore.Kind;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A write-through cache of all records of one kind in a {@link ConsoleStore}. Changes made by other gateways that share
 * the store appear automatically. Thread-safe, but callers need their own lock to make a read-modify-write atomic.
 *
 * @param <T> the Java record type that is stored
 */
public final class StoredRecords<T> {

    private static final Logger log = LoggerFactory.getLogger(StoredRecords.class);

    /**
     * The JSON mapper for stored records. It writes only a Java record's components. When reading, it ignores unknown
     * fields, because a newer gateway version may have added some.
     */
    private static final ObjectMapper JSON = JsonMapper.builder()
            .addModule(new JavaTimeModule())
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .visibility(PropertyAccessor.GETTER, Visibility.NONE)
            .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
            .visibility(PropertyAccessor.FIELD, Visibility.ANY)
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .build();

    private final ConsoleStore store;
    private final Kind kind;
    private final Class<T> type;
    private final Consumer<T> onChange;
    private final Map<String, T> byKey = new ConcurrentHashMap<>();

    /** @throws IOException if the store cannot be read or contains a record that cannot be parsed as {@code type} */
    public StoredRecords(ConsoleStore store, Kind kind, Class<T> type) throws IOException {
        this(store, kind, type, changed -> {});
    }

    /**
     * Loads the records and registers a change listener.
     *
     * @param onChange called with each added or removed record, after the change is visible and before {@link #put} or
     *     {@link #remove} returns. The callback may run on any thread and must not block or throw
     */
    public StoredRecords(ConsoleStore store, Kind kind, Class<T> type, Consumer<T> onChange) throws IOException {
        this.store = store;
        this.kind = kind;
        this.type = type;
        this.onChange = onChange;
        synchronized (this) { // Holding this lock makes onStoreChange() wait for the initial load.
            for (Map.Entry<String, String> stored :
                    store.all(kind, this::onStoreChange).entrySet()) {
                try {
                    byKey.put(stored.getKey(), JSON.readValue(stored.getValue(), type));
                } catch (JsonProcessingException e) {
                    throw new IOException(
                            "the console's stored " + kind + " record '" + stored.getKey()
                                    + "' is damaged; restore console.db from a backup, or move console.db elsewhere and create an empty"
                                    + " file named console.db.create to start"
                                    + " with an empty database, which discards all accounts, API tokens, certificate blocks"
                                    + " and quota overrides",
                            e);
                }
            }
        }
    }

    /**
     * Applies a change reported by the store. When several gateways write the same record, the order of the store's
     * reports determines the final value. This method therefore waits for any local write in progress. Without the
     * wait, the local write could overwrite a newer value in the cache.
     */
    private synchronized void onStoreChange(String key, @Nullable String json) {
        if (json == null) {
            evict(key);
            return;
        }
        try {
            cache(key, JSON.readValue(json, type));
        } catch (JsonProcessingException e) {
            log.error(
                    "Cannot parse the {} record '{}' that another gateway wrote; keeping the previous version",
                    kind,
                    key,
                    e);
        }
    }

    public Optional<T> get(String key) {
        return Optional.ofNullable(byKey.get(key));
    }

    /** Returns a copy of all records, in no particular order. */
    public Collection<T> all() {
        return List.copyOf(byKey.values());
    }

    /** Returns the keys of the matching records. */
    public List<String> keys(Predicate<T> filter) {
        return byKey.entrySet().stream()
                .filter(entry -> filter.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Writes a record to the store and then to the cache. */
    public synchronized void put(String key, T value) throws IOException {
        store.put(kind, key, toJson(value));
        cache(key, value);
    }

    /** Removes a record from the store and then from the cache. */
    public synchronized void remove(String key) throws IOException {
        store.remove(kind, key);
        evict(key);
    }

    /**
     * Caches a record immediately and tries to write it to the store. If the write fails, the record is lost on
     * restart.
     */
    public synchronized void putBestEffort(String key, T value) {
        cache(key, value);
        try {
            store.put(kind, key, toJson(value));
        } catch (IOException e) {
            log.warn(
                    "Cannot store a console {} record, so it will be lost when the gateway restarts: {}",
                    kind,
                    e.getMessage());
        }
    }

    /**
     * Removes a record from the cache immediately and tries to delete it from the store. If that fails, the record
     * reappears on restart.
     */
    public synchronized void removeBestEffort(String key) {
        evict(key);
        try {
            store.remove(kind, key);
        } catch (IOException e) {
            log.warn(
                    "Cannot delete a console {} record, so it will reappear when the gateway restarts: {}",
                    kind,
                    e.getMessage());
        }
    }

    private void cache(String key, T value) {
        byKey.put(key, value);
        onChange.accept(value);
    }

    private void evict(String key) {
        T removed = byKey.remove(key);
        if (removed != null) {
            onChange.accept(removed);
        }
    }

    private String toJson(T value) {
        try {
            return JSON.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize a console record", e);
        }
    }
}
