package io.rollcall.server.cluster.trust;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.etcd.ChecksummedValue;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.KeyListener;
import io.rollcall.server.store.etcd.Requests;
import io.rollcall.server.store.etcd.WatchedValues;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Exchanges the gateways' trust digests through etcd. The digests are not part of the membership record, which is
 * rewritten every few seconds. Instead, they are divided among {@value #SHARDS} keys per gateway, and each key is
 * written only when its content changes. With 1,000 namespaces, a key has about 8 KiB.
 *
 * <p>Threading: {@link #publish} must be called from one thread. The other methods may be called from any thread.
 */
public final class PublishedDigests {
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
    private final WatchedValues<Shard> received;
    private final Map<Integer, Written> written = new HashMap<>();

    /** @param lease returns the id of this gateway's etcd lease, or 0 while this gateway cannot use etcd */
    public PublishedDigests(Etcd etcd, EtcdKeys keys, String self, LongSupplier lease) {
        this.etcd = etcd;
        this.keys = keys;
        this.self = self;
        this.lease = lease;
        this.received =
                new WatchedValues<>(keys.trustDigests(), value -> ChecksummedValue.read(ROW, "", 0, value.getValue()));
    }

    /**
     * Writes the shards that have changed, or that were deleted with an earlier lease. Blocks while it calls etcd.
     *
     * @return false if this gateway currently has no lease that it may use
     */
    boolean publish(Map<String, Map<String, String>> digests) throws IOException {
        long leaseId = lease.getAsLong();
        if (leaseId == 0) {
            return false;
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
        return true;
    }

    private Shard emptyShard() {
        return new Shard(self, new HashMap<>());
    }

    /** Returns the shards of the other running gateways. */
    List<Shard> ofOthers() {
        return received.all().stream()
                .filter(shard -> !self.equals(shard.gateway()))
                .toList();
    }

    /** Returns the listener that must receive the watched keys. */
    public KeyListener listener() {
        return received;
    }
}
