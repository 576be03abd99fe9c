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
 * Keeps the console's records in etcd, so that one sign-in opens every gateway's console, and a block or a quota holds on
 * all of them. Thread-safe.
 */
public final class EtcdConsoleStore implements ConsoleStore, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EtcdConsoleStore.class);
    private static final Row<String> ROW = new Row<>("console", String.class);

    /** A write is repeated: it leaves the same value. */
    private static final int ATTEMPTS = 3;

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final List<Followed> followed = new ArrayList<>();
    private volatile boolean isOver;

    /** @param prefix of all its keys; ends with a slash */
    public EtcdConsoleStore(Etcd etcd, String prefix) {
        this.etcd = etcd;
        this.keys = new EtcdKeys(prefix);
    }

    @Override
    public Map<String, String> all(Kind kind, Listener listener) throws IOException {
        Followed records = new Followed(kind, listener);
        Map<String, String> found = records.read();
        synchronized (followed) {
            followed.add(records);
        }
        records.watch();
        return found;
    }

    /** The records of one kind, as this gateway knows them. Reports come one at a time. */
    private final class Followed implements Etcd.Listener {
        private final ByteString prefix;
        private final String kind;
        private final Listener listener;
        private Map<String, String> known = Map.of();
        private long next;
        private volatile Etcd.@Nullable Watching watching;

        Followed(Kind kind, Listener listener) {
            this.prefix = keys.console(kind.name());
            this.kind = kind.name();
            this.listener = listener;
        }

        Map<String, String> read() throws IOException {
            Map<String, String> records = new HashMap<>();
            next = Snapshot.forEach(etcd, prefix, 0, value -> records.put(name(value), json(value))) + 1;
            known = new HashMap<>(records);
            return records;
        }

        void watch() {
            watching = etcd.watch(prefix, next, this);
        }

        private String name(KeyValue value) {
            return value.getKey().substring(prefix.size()).toStringUtf8();
        }

        private String json(KeyValue value) throws IOException {
            return Sealed.read(ROW, kind + "/" + name(value), 0, value.getValue());
        }

        @Override
        public void changed(List<Event> events) {
            for (Event event : events) {
                String key = name(event.getKv());
                try {
                    report(key, event.getType() == Event.EventType.PUT ? json(event.getKv()) : null);
                } catch (IOException e) {
                    log.error("a record of the console in etcd cannot be read: {} {}", kind, key, e);
                }
            }
        }

        private void report(String key, @Nullable String json) {
            if (json == null) {
                known.remove(key);
            } else {
                known.put(key, json);
            }
            listener.changed(key, json);
        }

        /** Reports how what is there now differs from what was known. */
        @Override
        public void compacted(long revision) {
            Map<String, String> before = known;
            while (!isOver) {
                try {
                    reportDifference(before, read());
                    watch();
                    return;
                } catch (IOException e) {
                    log.warn("the console's records in etcd cannot be read; it is tried again", e);
                    Pauses.second();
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
        public void wentBack(long revision) {
            compacted(revision);
        }
    }

    @Override
    public void put(Kind kind, String key, String json) throws IOException {
        write(Requests.put(key(kind, key), Sealed.write(ROW, kind.name() + "/" + key, 0, json), 0));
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
                if (e.isCertain() || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        isOver = true;
        synchronized (followed) {
            for (Followed records : followed) {
                Etcd.Watching watching = records.watching;
                if (watching != null) {
                    watching.close();
                }
            }
        }
    }
}
