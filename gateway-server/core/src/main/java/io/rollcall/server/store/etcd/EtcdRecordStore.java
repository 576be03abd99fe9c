package io.rollcall.server.store.etcd;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.Compare;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.StoreFullException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link RecordStore} on etcd, so that all gateways share the same sign-in sessions, blocked certificates,
 * quotas and other records. Thread-safe.
 */
public final class EtcdRecordStore implements RecordStore, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EtcdRecordStore.class);
    private static final Row<String> ROW = new Row<>("console", String.class);

    /** The number of attempts to read a record, or to repeat a write whose response was lost. */
    private static final int ATTEMPTS = 2;

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final ReplicaFreshness freshness;
    private final RollbackDetector rollbacks;
    private final Compare formatNotRaised;
    private final List<WatchedRecords> watched = new CopyOnWriteArrayList<>();
    private volatile boolean isClosed;

    /**
     * @param freshness tracks how far this store's etcd watches have advanced, to detect that the cached records are
     *     stale
     */
    public EtcdRecordStore(Etcd etcd, EtcdKeys keys, ReplicaFreshness freshness, RollbackDetector rollbacks)
            throws IOException {
        this.formatNotRaised = FormatKey.notRaisedLater(etcd, keys);
        this.etcd = etcd;
        this.keys = keys;
        this.freshness = freshness;
        this.rollbacks = rollbacks;
    }

    @Override
    public Map<String, String> all(Kind kind, Listener listener) throws IOException {
        WatchedRecords records = new WatchedRecords(kind, listener);
        Map<String, String> initial = records.read();
        watched.add(records);
        records.watch();
        return initial;
    }

    /** This gateway's copy of the records of one kind, kept up to date by a watch. Watch callbacks are serialized. */
    private final class WatchedRecords implements Etcd.Listener {
        private final ByteString prefix;
        private final Kind kind;
        private final Listener listener;
        private final ReplicaFreshness.Cursor cursor;
        private Map<String, String> cache = Map.of();
        private long nextRevision;
        private volatile Etcd.WatchHandle watchHandle = () -> {};

        WatchedRecords(Kind kind, Listener listener) {
            this.prefix = keys.records(kind.name());
            this.kind = kind;
            this.listener = listener;
            this.cursor = freshness.cursor(prefix);
        }

        Map<String, String> read() throws IOException {
            Map<String, String> records = new HashMap<>();
            nextRevision = Snapshot.forEach(etcd, prefix, 0, value -> records.put(name(value), json(value))) + 1;
            cache = new HashMap<>(records);
            return records;
        }

        void watch() {
            advancePastChange(nextRevision - 1);
            watchHandle = etcd.watch(prefix, nextRevision, this);
        }

        private String name(KeyValue value) {
            return value.getKey().substring(prefix.size()).toStringUtf8();
        }

        private String json(KeyValue value) {
            try {
                return decode(kind, name(value), value);
            } catch (IOException e) {
                log.error("cannot read the record of kind {} with key {} from etcd", kind, name(value), e);
                // Report a placeholder that is not valid JSON, so that the listener stops using the record's previous
                // value.
                return damaged(value);
            }
        }

        @Override
        public void changed(List<Event> events) {
            for (Event event : events) {
                report(name(event.getKv()), event.getType() == Event.EventType.PUT ? json(event.getKv()) : null);
            }
            advancePastChange(events.getLast().getKv().getModRevision());
        }

        private void advancePastChange(long revision) {
            cursor.advance(revision, kind.isHistory() ? 0 : revision);
        }

        @Override
        public void progressed(long revision) {
            cursor.advance(revision, 0);
        }

        private void report(String key, @Nullable String json) {
            if (json == null) {
                cache.remove(key);
            } else {
                cache.put(key, json);
            }
            listener.changed(key, json);
        }

        /** Reloads the records and notifies the listener of each difference from the cached copy. */
        @Override
        public void compacted(long revision) {
            Map<String, String> before = cache;
            String lastFailure = "";
            while (!isClosed) {
                try {
                    Map<String, String> now = read();
                    rollbacks.check();
                    reportDifference(before, now);
                    watch();
                    return;
                } catch (RolledBackException e) {
                    // etcd was restored from an older snapshot. Keep the cached records, because the restored ones
                    // could make a revoked credential valid again. Replica logs the rollback, so a debug message is
                    // enough here.
                    log.debug("keeping the records of kind {}", kind, e);
                    return;
                } catch (IOException e) {
                    if (!lastFailure.equals(e.toString())) {
                        log.warn("cannot read the records from etcd; retrying: {}", e.getMessage());
                    }
                    lastFailure = e.toString();
                    Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
                }
            }
        }

        private void reportDifference(Map<String, String> before, Map<String, String> now) {
            before.keySet().stream().filter(key -> !now.containsKey(key)).forEach(key -> listener.changed(key, null));
            now.forEach((key, json) -> {
                if (!json.equals(before.get(key))) {
                    listener.changed(key, json);
                }
            });
        }

        @Override
        public void rolledBack(long revision) {
            compacted(revision);
        }
    }

    /** @param modRevision the revision of the record's last change, or 0 if the record does not exist */
    private record Stored(@Nullable String json, long modRevision) {}

    @Override
    public @Nullable String get(Kind kind, String key) throws IOException {
        return read(kind, key).json();
    }

    private Stored read(Kind kind, String key) throws IOException {
        rollbacks.requireNoneDetected();
        KeyValue found = etcd.get(key(kind, key));
        return new Stored(found.getModRevision() == 0 ? null : decode(kind, key, found), found.getModRevision());
    }

    /**
     * Returns the JSON of a stored record. If the record is damaged, and either belongs to a namespace or only
     * describes past incidents, this method returns a placeholder that is not valid JSON. Parsing the placeholder then
     * fails, which causes the gateway to stop serving that namespace, or to delete the incident record.
     *
     * @throws IOException if any other record is damaged
     */
    static String decode(Kind kind, String key, KeyValue value) throws IOException {
        try {
            return ChecksummedValue.read(ROW, kind.name() + "/" + key, 0, value.getValue());
        } catch (IOException e) {
            if (kind.belongsToNamespace() || kind.isHistory()) {
                return damaged(value);
            }
            throw e;
        }
    }

    private static String damaged(KeyValue value) {
        return "damaged at revision " + value.getModRevision();
    }

    /**
     * Reads each record and compares it with its expected value. If all of them match, writes the changes in one
     * transaction, which succeeds only if none of the records has been modified since it was read, and the storage
     * format is still this version's.
     */
    @Override
    public boolean commit(List<Change> changes) throws IOException {
        TxnRequest.Builder request =
                TxnRequest.newBuilder().addCompare(formatNotRaised).addCompare(rollbacks.hasLatestRecordWrite());
        for (Change change : changes) {
            Stored stored = Requests.retry(ATTEMPTS, _ -> true, () -> read(change.kind(), change.key()));
            if (!Objects.equals(stored.json(), change.expected())) {
                return false;
            }
            request.addCompare(Requests.hasModRevision(key(change.kind(), change.key()), stored.modRevision()));
            if (change.isWrite()) {
                request.addSuccess(operation(change));
            }
        }
        TxnRequest unmarked = request.build();
        if (request.getSuccessCount() > 0) {
            request.addSuccess(Requests.put(keys.recordWrite(rollbacks.gateway()), ByteString.EMPTY, 0));
        }
        try {
            return send(request.build(), changes);
        } catch (EtcdException e) {
            // An etcd that has run out of space refuses puts, but still accepts deletions. Even a transaction that only
            // deletes records contains one put, which was added above so that a later rollback of etcd can be detected.
            // Retry such a transaction without that put, because a deletion may revoke access and must not be blocked.
            if (e.isNoSpace() && unmarked.getSuccessList().stream().noneMatch(RequestOp::hasRequestPut)) {
                return send(unmarked, changes);
            }
            throw e.isNoSpace() ? new StoreFullException(e) : e;
        }
    }

    private boolean send(TxnRequest request, List<Change> changes) throws IOException {
        try {
            return etcd.txn(request).getSucceeded();
        } catch (EtcdException e) {
            // The transaction may have been applied even though the call failed. Resending it is safe, because its
            // comparisons fail if the first attempt was applied. If the resend does not succeed, read the records to
            // find out whether they already have the new values.
            if (!e.isDefinite() && ((e.mayBeInFlight() && resend(request)) || isApplied(changes))) {
                return true;
            }
            throw e;
        }
    }

    /**
     * Sends a transaction again after an attempt whose outcome is unknown. Returns true if etcd confirms that the
     * resent transaction took effect. A result of false does not show whether an earlier attempt took effect.
     */
    private boolean resend(TxnRequest request) throws IOException {
        try {
            return Requests.retry(ATTEMPTS, _ -> true, () -> etcd.txn(request)).getSucceeded();
        } catch (EtcdException e) {
            if (e.isNoSpace()) {
                return false;
            }
            throw e;
        }
    }

    private boolean isApplied(List<Change> changes) throws IOException {
        for (Change change : changes) {
            if (change.isWrite() && !Objects.equals(change.replacement(), get(change.kind(), change.key()))) {
                return false;
            }
        }
        return true;
    }

    private RequestOp operation(Change change) throws IOException {
        String json = change.replacement();
        return json == null
                ? Requests.delete(key(change.kind(), change.key()))
                : put(keys, new RawRecord(change.kind().name(), change.key(), json));
    }

    static RequestOp put(EtcdKeys keys, RawRecord record) throws IOException {
        return Requests.put(
                keys.records(record.kind()).concat(ByteString.copyFromUtf8(record.key())),
                ChecksummedValue.write(ROW, record.kind() + "/" + record.key(), 0, record.json()),
                0);
    }

    /** Reads the records of all kinds at an etcd revision. */
    static List<RawRecord> readAll(Etcd etcd, EtcdKeys keys, long revision) throws IOException {
        List<RawRecord> records = new ArrayList<>();
        Snapshot.forEach(etcd, keys.records(), revision, value -> {
            String name = value.getKey().substring(keys.records().size()).toStringUtf8();
            String json = ChecksummedValue.read(ROW, name, 0, value.getValue());
            String[] kindAndKey = name.split("/", 2);
            records.add(new RawRecord(kindAndKey[0], kindAndKey[1], json));
        });
        return records;
    }

    private ByteString key(Kind kind, String key) {
        return keys.records(kind.name()).concat(ByteString.copyFromUtf8(key));
    }

    @Override
    public void close() {
        isClosed = true;
        watched.forEach(records -> records.watchHandle.close());
    }
}
