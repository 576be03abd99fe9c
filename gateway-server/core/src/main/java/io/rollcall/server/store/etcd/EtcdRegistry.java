package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.store.RegistryIds;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.UnfinishedException;
import java.io.IOException;
import java.security.SecureRandom;

/** Operations on a whole registry in etcd, for the commands that run outside a gateway. Not thread-safe. */
public record EtcdRegistry(Etcd etcd, EtcdKeys keys) {
    private static final int CONNECT_ATTEMPTS = 3;

    /** Tries a few times if etcd does not respond, but does not wait for etcd as a gateway does. */
    public static EtcdClient connect(GatewayConfig config) throws IOException {
        return Requests.retry(CONNECT_ATTEMPTS, EtcdException::isTemporary, () -> EtcdClient.open(config));
    }

    /** Reads all namespaces and records at one etcd revision. */
    public StoreContent read() throws IOException {
        requireRegistry();
        Snapshot snapshot = Snapshot.read(etcd, keys);
        if (snapshot.watched().stream().noneMatch(value -> value.getKey().equals(keys.meta()))) {
            throw noRegistry(); // the keys were deleted after the check above
        }
        if (!snapshot.damaged().isEmpty()) {
            throw new IOException("the registry in etcd is damaged ("
                    + String.join("; ", snapshot.damaged().values())
                    + "); restore an earlier backup into a new, empty store, or delete the damaged namespace"
                    + " and try again");
        }
        return new StoreContent(snapshot.namespaces(), EtcdRecordStore.readAll(etcd, keys, snapshot.revision()));
    }

    private void requireRegistry() throws IOException {
        StoredFormat.requireReleased(etcd, keys);
        if (!RegistryPresence.check(etcd, keys)) {
            throw noRegistry();
        }
    }

    private IOException noRegistry() {
        return new IOException("there is no registry in etcd under " + keys.prefix());
    }

    /**
     * Gives the registry a new id after etcd was restored from a snapshot. A restored etcd reuses revision numbers, and
     * gateways and watchers must not confuse the reused numbers with revisions from before the restore.
     *
     * @return the new id
     */
    public String adopt(SecureRandom random) throws IOException {
        requireRegistry();
        String id = RegistryIds.newId(random);
        TxnResponse response;
        try {
            response = etcd.txn(TxnRequest.newBuilder()
                    .addCompare(Requests.exists(keys.meta()))
                    .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8(id), 0))
                    .addSuccess(Requests.delete(keys.rollbackMarker()))
                    .build());
        } catch (EtcdException e) {
            throw new UnfinishedException(
                    "adoption", e, "Run 'rollcall-gateway adopt-restore' again before you start a gateway");
        }
        if (!response.getSucceeded()) {
            throw noRegistry();
        }
        return id;
    }
}
