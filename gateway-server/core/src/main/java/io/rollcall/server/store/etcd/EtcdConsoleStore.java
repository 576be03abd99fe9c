package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.adminui.ConsoleStore;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.store.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the console's records, such as sign-in sessions, blocked certificates and quotas, in etcd, so that the records
 * apply on every gateway. Thread-safe.
 */
public final class EtcdConsoleStore implements ConsoleStore, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EtcdConsoleStore.class);
    private static final Row<String> ROW = new Row<>("console", String.class);

    /** The maximum number of attempts per write. Retrying is safe, because the writes are idempotent. */
    private static final int ATTEMPTS = 3;

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final List<WatchedRecords> watched = new ArrayList<>();
    private volatile boolean isClosed;

    /** @param prefix the prefix of all keys; must end with a slash */
    public EtcdConsoleStore(Etcd etcd, String prefix) {
        this.etcd = etcd;
        this.keys = new EtcdKeys(prefix);
    }

    @Override
    public Map<String, String> all(Kind kind, Listener listener) throws IOException {
        WatchedRecords records = new WatchedRecords(kind, listener);
        Map<String, String> initial = records.read();
        synchronized (watched) {
            watched.add(records);
        }
        records.watch();
        return initial;
    }

    /** This gateway's copy of the records of one kind, kept up to date by a watch. Watch callbacks are serialized. */
    private final class WatchedRecords implements Etcd.Listener {
        private final ByteString prefix;
        private final String kind;
        private final Listener listener;
        private Map<String, String> cache = Map.of();
        private long nextRevision;
        private volatile Etcd.@Nullable WatchHandle watchHandle;

        WatchedRecords(Kind kind, Listener listener) {
            this.prefix = keys.console(kind.name());
            this.kind = kind.name();
            this.listener = listener;
        }

        Map<String, String> read() throws IOException {
            Map<String, String> records = new HashMap<>();
            nextRevision = Snapshot.forEach(etcd, prefix, 0, value -> records.put(name(value), json(value))) + 1;
            cache = new HashMap<>(records);
            return records;
        }

        void watch() {
            watchHandle = etcd.watch(prefix, nextRevision, this);
        }

        private String name(KeyValue value) {
            return value.getKey().substring(prefix.size()).toStringUtf8();
        }

        private String json(KeyValue value) throws IOException {
            return ChecksummedValue.read(ROW, kind + "/" + name(value), 0, value.getValue());
        }

        @Override
        public void changed(List<Event> events) {
            for (Event event : events) {
                String key = name(event.getKv());
                try {
                    report(key, event.getType() == Event.EventType.PUT ? json(event.getKv()) : null);
                } catch (IOException e) {
                    log.error("cannot read the console record of kind {} with key {} from etcd", kind, key, e);
                }
            }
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
            while (!isClosed) {
                try {
                    reportDifference(before, read());
                    watch();
                    return;
                } catch (IOException e) {
                    log.warn("cannot read the console records from etcd; retrying", e);
                    RetryDelay.sleepOneSecond();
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

    @Override
    public void put(Kind kind, String key, String json) throws IOException {
        write(Requests.put(key(kind, key), ChecksummedValue.write(ROW, kind.name() + "/" + key, 0, json), 0));
    }

    @Override
    public void remove(Kind kind, String key) throws IOException {
        write(Requests.delete(key(kind, key)));
    }

    private ByteString key(Kind kind, String key) {
        return keys.console(kind.name()).concat(ByteString.copyFromUtf8(key));
    }

    private void write(RequestOp change) throws IOException {
        TxnRequest request = TxnRequest.newBuilder().addSuccess(change).build();
        for (int attempt = 1; ; attempt++) {
            try {
                etcd.txn(request);
                return;
            } catch (EtcdException e) {
                if (e.isDefinite() || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        synchronized (watched) {
            for (WatchedRecords records : watched) {
                Etcd.WatchHandle watchHandle = records.watchHandle;
                if (watchHandle != null) {
                    watchHandle.close();
                }
            }
        }
    }
}
