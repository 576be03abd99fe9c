package io.rollcall.server.cluster;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.etcd.ChecksummedValue;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.KeyListener;
import io.rollcall.server.store.etcd.Requests;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges the gateways' trust digests through etcd. The digests are not part of the membership record, which is
 * rewritten every few seconds. Instead, they are divided among {@value #SHARDS} keys per gateway, and each key is
 * written only when its content changes. With 1,000 namespaces, a key has about 8 KiB.
 *
 * <p>Threading: {@link #publish} must be called from one thread. The other methods may be called from any thread.
 */
final class PublishedDigests implements KeyListener {
    private static final Logger log = LoggerFactory.getLogger(PublishedDigests.class);
    private static final int SHARDS = 16;
    private static final Row<Shard> ROW = Row.acrossVersions("trust", Shard.class);

    /**
     * The value of one key. The names of the components are stored in etcd.
     *
     * @param digests the digests by scope and kind. A scope is a namespace's name, or empty for the whole gateway.
     */
    record Shard(String gateway, Map<String, Map<String, String>> digests) {}

    /** @param lease the lease that the shard is attached to, or 0 if the outcome of the write is unknown */
    private record Written(long lease, Shard shard) {}

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final String self;
    private final LongSupplier lease;
    private final Map<ByteString, Shard> received = new ConcurrentHashMap<>();
    private final Map<Integer, Written> written = new HashMap<>();

    /** @param lease returns the id of this gateway's etcd lease, or 0 while this gateway must not write */
    PublishedDigests(Etcd etcd, EtcdKeys keys, String self, LongSupplier lease) {
        this.etcd = etcd;
        this.keys = keys;
        this.self = self;
        this.lease = lease;
    }

    /** Writes the shards that have changed, or that were deleted with an earlier lease. Blocks while it calls etcd. */
    void publish(Map<String, Map<String, String>> digests) throws IOException {
        long leaseId = lease.getAsLong();
        if (leaseId == 0) {
            return;
        }
        Map<Integer, Shard> shards = new HashMap<>();
        written.keySet().forEach(number -> shards.put(number, emptyShard()));
        digests.forEach((scope, kinds) -> shards.computeIfAbsent(
                        Math.floorMod(scope.hashCode(), SHARDS), number -> emptyShard())
                .digests()
                .put(scope, kinds));
        for (Map.Entry<Integer, Shard> shard : shards.entrySet()) {
            Written wanted = new Written(leaseId, shard.getValue());
            if (!wanted.equals(written.get(shard.getKey()))) {
                written.put(shard.getKey(), new Written(0, wanted.shard()));
                ByteString value = ChecksummedValue.write(ROW, "", 0, wanted.shard());
                etcd.txn(TxnRequest.newBuilder()
                        .addSuccess(Requests.put(keys.trustDigests(self, shard.getKey()), value, leaseId))
                        .build());
                written.put(shard.getKey(), wanted);
            }
        }
    }

    private Shard emptyShard() {
        return new Shard(self, new HashMap<>());
    }

    /** Returns the shards of the other running gateways. Gateways of earlier versions publish none. */
    List<Shard> ofOthers() {
        return received.values().stream()
                .filter(shard -> !self.equals(shard.gateway()))
                .toList();
    }

    @Override
    public void reset(List<KeyValue> watched, long revision) {
        received.keySet().retainAll(watched.stream().map(KeyValue::getKey).collect(Collectors.toSet()));
        watched.forEach(this::put);
    }

    @Override
    public void changed(Event event) {
        if (event.getType() == Event.EventType.PUT) {
            put(event.getKv());
        } else {
            received.remove(event.getKv().getKey());
        }
    }

    private void put(KeyValue value) {
        if (value.getKey().startsWith(keys.trustDigests())) {
            try {
                received.put(value.getKey(), ChecksummedValue.read(ROW, "", 0, value.getValue()));
            } catch (IOException e) {
                received.remove(value.getKey());
                log.warn(
                        "ignoring the unreadable trust digests in {}: {}",
                        value.getKey().toStringUtf8(),
                        e.getMessage());
            }
        }
    }
}
