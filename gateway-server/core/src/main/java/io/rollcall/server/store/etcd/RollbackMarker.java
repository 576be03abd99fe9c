package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.TxnRequest;

/**
 * A key with which the gateway that detects a rollback stops all other gateways, including those with a new data
 * directory. The key's value is the id of the affected registry, so the marker has no effect after an adoption.
 */
final class RollbackMarker {
    private RollbackMarker() {}

    /** Writes the marker, unless it exists or the registry in etcd has another id. */
    static void write(Etcd etcd, EtcdKeys keys, String registry) throws EtcdException {
        for (KeyValue meta : etcd.range(Requests.get(keys.meta())).getKvsList()) {
            ByteString id = meta.getValue();
            boolean exists = etcd.range(Requests.get(keys.rollbackMarker())).getKvsList().stream()
                    .anyMatch(marker -> marker.getValue().equals(id));
            if (!exists && id.toStringUtf8().equals(registry)) {
                // Also rewrite the id, because any write to that key stops the running gateways of all versions.
                etcd.txn(TxnRequest.newBuilder()
                        .addCompare(Requests.hasModRevision(keys.meta(), meta.getModRevision()))
                        .addSuccess(Requests.put(keys.rollbackMarker(), id, 0))
                        .addSuccess(Requests.put(keys.meta(), id, 0))
                        .build());
            }
        }
    }
}
