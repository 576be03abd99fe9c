package io.rollcall.server.store.records;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * A write-through cache of all records of one kind in a {@link RecordStore}. Changes made by other gateways that share
 * the store appear automatically. For each write, the caller passes the value that it expects to replace, and the write
 * is refused if the stored record has changed since. Thread-safe.
 *
 * <p>An unreadable record may have been a revocation, so it is never ignored (D3). If the record belongs to a
 * namespace, the store {@linkplain RecordStore#quarantine quarantines} that namespace, which is then no longer served.
 *
 * <p>An unreadable account, token or other gateway-wide record prevents the gateway from starting. If such a record
 * becomes unreadable while the gateway is running, its previous version is dropped from the cache, so that it no longer
 * grants anyone access.
 *
 * @param <T> the Java record type that is stored
 */
public final class StoredRecords<T> {

    private static final Logger log = LoggerFactory.getLogger(StoredRecords.class);

    private final RecordStore store;
    private final Kind kind;
    private final Class<T> type;
    private final Listener<T> listener;
    private volatile ObjIntConsumer<T> meter = (_, _) -> {};
    private final Map<String, Cached<T>> byKey = new ConcurrentHashMap<>();

    /**
     * The locks for the records, selected by the hash of the record's key. A lock is held while the store is accessed.
     * If all records shared one lock, a long series of writes, as when a namespace is deleted, would delay another
     * tenant's revocation (I2).
     */
    private final Object[] locks = Stream.generate(Object::new).limit(256).toArray();

    /**
     * The keys of the records whose cached value may be newer than the store's change notifications. That happens when
     * this gateway writes a record, or reads it directly from the store. A notification that arrives afterward may
     * still carry an older value. A key is removed from this set when a notification matches its cached value. The set
     * has a size limit, because a store that only one gateway uses never sends notifications.
     */
    private final Set<String> aheadOfNotifications = Collections.newSetFromMap(
            Caffeine.newBuilder().maximumSize(1_000).<String, Boolean>build().asMap());

    /**
     * A cached record.
     *
     * @param json the JSON that the store holds for this record. It normally encodes {@code value}. If
     *     {@link #replaceBestEffort} could update only the cache, it is the record's previous JSON, or null if the
     *     store has no such record.
     * @param isStored false if {@code value} is only in the cache, and {@link #flush} has yet to write it to the store
     */
    private record Cached<T>(T value, @Nullable String json, boolean isStored) {}

    /** Thrown when a stored record cannot be parsed. It omits the parser's message, which may quote a secret. */
    private static final class DamagedException extends IOException {
        DamagedException(String record) {
            super("the stored " + record + " is damaged or from a newer release; run that release, or restore a backup"
                    + " into a new, empty store");
        }
    }

    /**
     * Receives each change after it is visible, and before {@link #replace} returns. The listener may run on any
     * thread, also concurrently for different records, and must not block or throw.
     */
    @FunctionalInterface
    public interface Listener<T> {
        /**
         * Called when a record was created, replaced or removed.
         *
         * @param record the same as {@code after}, or as {@code before} if the record was removed, so it is never null
         * @param before the previous record, or null if there was none
         * @param after the new record, or null if it was removed
         */
        void changed(T record, @Nullable T before, @Nullable T after);
    }

    /** @throws IOException if the store cannot be read or contains a record that cannot be parsed as {@code type} */
    public StoredRecords(RecordStore store, Kind kind, Class<T> type) throws IOException {
        this(store, kind, type, (_, _, _) -> {});
    }

    /** Loads the records and registers a listener for later changes. */
    public StoredRecords(RecordStore store, Kind kind, Class<T> type, Listener<T> listener) throws IOException {
        this.store = store;
        this.kind = kind;
        this.type = type;
        this.listener = listener;
        synchronized (this) { // Holding this lock makes onStoreChange() wait for the initial load.
            for (Map.Entry<String, String> stored :
                    store.all(kind, this::onStoreChange).entrySet()) {
                String key = stored.getKey();
                String json = stored.getValue();
                Optional<T> value = parse(json, type);
                if (value.isPresent()) {
                    byKey.put(key, new Cached<>(value.get(), json, true));
                } else if (!store.quarantine(kind, key, json)) {
                    throw damaged(key);
                }
            }
        }
    }

    /**
     * Applies a change that the store has reported. The notification can be older than the cache. For example, if this
     * gateway has written a record twice, the notification of the first write must not undo the second one. When a
     * notification may be outdated, this method therefore reads the record's latest value from the store and applies
     * that instead.
     */
    private synchronized void onStoreChange(String key, @Nullable String json) {
        synchronized (lockOf(key)) {
            String latest = json;
            if (Objects.equals(json, cachedJson(key))) {
                aheadOfNotifications.remove(key);
            } else if (aheadOfNotifications.contains(key)) {
                try {
                    latest = store.get(kind, key);
                } catch (IOException e) {
                    log.warn("Cannot read a stored {} record; using the last reported value: {}", kind, e.getMessage());
                }
            }
            try {
                load(key, latest);
            } catch (DamagedException e) {
                log.error("Refusing all access that depends on a changed record: {}", e.getMessage());
            }
        }
    }

    /**
     * Registers a consumer that keeps count of the cached records, whichever gateway wrote them. The consumer receives
     * 1 for each record that is already cached or is added later, and -1 for each record that is removed or replaced.
     * Call this method once, before the first write. The consumer must not block.
     */
    public synchronized void meter(ObjIntConsumer<T> consumer) {
        meter = consumer;
        byKey.forEach((key, cached) -> {
            try {
                consumer.accept(cached.value(), 1);
            } catch (RuntimeException damaged) {
                // The record can be parsed, but its content is unusable, such as an invalid namespace name. Treat it as
                // damaged (D3).
                if (!store.quarantine(kind, key, Objects.requireNonNull(cached.json()))) {
                    throw damaged;
                }
                byKey.remove(key);
            }
        });
    }

    public Optional<T> get(String key) {
        return Optional.ofNullable(byKey.get(key)).map(Cached::value);
    }

    /** Returns a copy of all records, in no particular order. */
    public Collection<T> all() {
        return byKey.values().stream().map(Cached::value).toList();
    }

    /** Returns a copy of the matching records, by key. */
    public Map<String, T> matching(Predicate<T> filter) {
        return byKey.entrySet().stream()
                .map(entry -> Map.entry(entry.getKey(), entry.getValue().value()))
                .filter(entry -> filter.test(entry.getValue()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /**
     * Returns a condition on the record {@code key}, which the caller can add to the write of another record. That
     * write then succeeds only if the record {@code key} passes {@code test} now, and has not changed by the time of
     * the write.
     */
    public Change condition(String key, Predicate<T> test) {
        Cached<T> cached = byKey.get(key);
        // If the record is missing or fails the test, return a condition that always fails. It expects an empty string,
        // which is never the value of a stored record.
        return Change.check(kind, key, cached != null && test.test(cached.value()) ? cached.json() : "");
    }

    /**
     * Creates, replaces or removes a record, first in the store and then in the cache.
     *
     * @param expected the record on which the caller based its decision, or null if there was none
     * @param value the new record, or null to remove the record
     * @param others conditions on other records, and changes to uncached records, for the same transaction
     * @throws WriteConflictException if the record is no longer {@code expected}, or one of the other conditions fails;
     *     {@link #get} then returns the latest record
     */
    public void replace(String key, @Nullable T expected, @Nullable T value, List<Change> others) throws IOException {
        synchronized (lockOf(key)) {
            if (!Objects.equals(expected, get(key).orElse(null))) {
                throw new WriteConflictException();
            }
            String json = value == null ? null : toJson(value);
            List<Change> changes = new ArrayList<>(others);
            changes.add(new Change(kind, key, cachedJson(key), json));
            if (!store.commit(changes)) {
                refresh(key);
                throw new WriteConflictException();
            }
            aheadOfNotifications.add(key);
            cache(key, value, json, true);
        }
    }

    /**
     * Removes a record, if it exists, provided that all of the {@code conditions} hold. The record is read from the
     * store instead of the cache, because another gateway may just have written it.
     */
    public void remove(String key, List<Change> conditions) throws IOException {
        Optional<T> latest = refresh(key);
        if (latest.isPresent()) {
            replace(key, latest.get(), null, conditions);
        }
    }

    /** Removes the matching records, each in its own transaction with the given conditions. */
    public void removeAll(Predicate<T> filter, List<Change> conditions) throws IOException {
        for (Map.Entry<String, T> record : matching(filter).entrySet()) {
            replace(record.getKey(), record.getValue(), null, conditions);
        }
    }

    /**
     * Like {@link #replace}, but if the store is unwritable, changes only the cache. That change is lost on restart.
     *
     * @return false if the write was refused because of a conflict, or because the stored record is damaged
     */
    public boolean replaceBestEffort(String key, @Nullable T expected, @Nullable T value, List<Change> others) {
        synchronized (lockOf(key)) {
            try {
                replace(key, expected, value, others);
            } catch (WriteConflictException | DamagedException _) {
                return false;
            } catch (IOException e) {
                log.warn(
                        "Cannot store a change to a {} record, so it will be lost when the gateway restarts: {}",
                        kind,
                        e.getMessage());
                cache(key, value, cachedJson(key), false);
            }
            return true;
        }
    }

    /**
     * Prepares a change of one of this cache's records, to be committed atomically with a record of another kind. Pass
     * the result to the other cache's {@link #replace} in {@code others}. Afterward, call {@link #refresh} on this
     * cache, whether or not the write succeeded.
     *
     * @throws WriteConflictException if the record is no longer {@code expected}
     */
    public Change change(String key, @Nullable T expected, @Nullable T value) throws WriteConflictException {
        Cached<T> cached = byKey.get(key);
        if (!Objects.equals(expected, cached == null ? null : cached.value())) {
            throw new WriteConflictException();
        }
        return new Change(kind, key, cached == null ? null : cached.json(), value == null ? null : toJson(value));
    }

    /**
     * Reads a record directly from the store, updates the cache, and returns the record. The result includes any change
     * by another gateway whose notification has not arrived yet.
     */
    public Optional<T> refresh(String key) throws IOException {
        synchronized (lockOf(key)) {
            String latest = store.get(kind, key);
            if (!Objects.equals(latest, cachedJson(key))) {
                aheadOfNotifications.add(key);
                load(key, latest);
            }
            return get(key);
        }
    }

    /**
     * Retries the writes that {@link #replaceBestEffort} applied only to the cache, because the store was unwritable.
     */
    public void flush() throws IOException {
        for (Map.Entry<String, Cached<T>> entry : byKey.entrySet()) {
            Cached<T> cached = entry.getValue();
            if (!cached.isStored()) {
                replace(entry.getKey(), cached.value(), cached.value(), List.of());
            }
        }
    }

    private Object lockOf(String key) {
        return locks[Math.floorMod(key.hashCode(), locks.length)];
    }

    private @Nullable String cachedJson(String key) {
        Cached<T> cached = byKey.get(key);
        return cached == null ? null : cached.json();
    }

    private void load(String key, @Nullable String json) throws DamagedException {
        T value = json == null ? null : parse(json, type).orElse(null);
        if (json != null && value == null) {
            // The record's new value is unreadable. If the record belongs to a namespace, quarantine() makes the
            // gateway stop serving that namespace, and the previous value stays cached. Removing that value from the
            // cache could unblock a blocked certificate, or make the namespace appear deleted.
            if (!store.quarantine(kind, key, json)) {
                cache(key, null, null, true);
            }
            throw damaged(key);
        }
        cache(key, value, json, true);
    }

    private DamagedException damaged(String key) {
        return new DamagedException(kind + " record '" + key + "'");
    }

    private void cache(String key, @Nullable T value, @Nullable String json, boolean isStored) {
        if (value != null) {
            Cached<T> before = byKey.put(key, new Cached<>(value, json, isStored));
            meter.accept(value, 1);
            if (before != null) {
                meter.accept(before.value(), -1);
            }
            listener.changed(value, before == null ? null : before.value(), value);
            return;
        }
        Cached<T> removed = byKey.remove(key);
        if (removed != null) {
            meter.accept(removed.value(), -1);
            listener.changed(removed.value(), removed.value(), null);
        }
    }

    /** Returns the form in which a record is stored. */
    public static String toJson(Object value) {
        return StoredJson.RECORDS.writeValueAsString(value);
    }

    /** Reverses {@link #toJson}, and throws if a field is unknown, missing or invalid. */
    public static <T> T fromJson(Kind kind, String json, Class<T> type) throws IOException {
        return parse(json, type).orElseThrow(() -> new DamagedException(kind + " record"));
    }

    private static <T> Optional<T> parse(String json, Class<T> type) {
        try {
            return Optional.ofNullable(StoredJson.RECORDS.readValue(json, type));
        } catch (JacksonException damaged) {
            return Optional.empty();
        }
    }
}
