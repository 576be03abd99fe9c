package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.store.RegistryIds;
import java.io.IOException;
import java.security.SecureRandom;

/**
 * Determines whether an etcd prefix holds a complete registry, is unused, or holds only part of a registry. A partial
 * registry is refused, because treating it as new or as complete would silently lose data (D3).
 */
final class RegistryPresence {
    private RegistryPresence() {}

    /**
     * Returns the registry id. If the prefix holds neither a registry nor an unfinished restore, this method first
     * creates a new registry.
     */
    static String findOrCreate(Etcd etcd, EtcdKeys keys, SeenRevision seen, SecureRandom random) throws IOException {
        if (!check(etcd, keys)) {
            seen.requireNoRegistrySeen(keys.prefix());
        }
        String newId = RegistryIds.newId(random);
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addCompare(Requests.hasModRevision(keys.meta(), 0))
                .addCompare(Requests.hasModRevision(keys.restoreMarker(), 0))
                .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8(newId), 0))
                .addSuccess(FormatKey.putNewest(keys))
                .addFailure(Requests.read(keys.meta()))
                .build());
        String id = response.getSucceeded() ? newId : idIn(response);
        if (id.isEmpty()) {
            throw unfinishedRestore(keys); // the restore began after the check above
        }
        return id;
    }

    /**
     * Extracts the registry ID from the response to a transaction whose comparisons failed. The transaction's "else"
     * branch must begin with a read of the registry ID's key. Returns an empty string if that key does not exist.
     */
    static String idIn(TxnResponse response) {
        return Requests.result(response, 0).getValue().toStringUtf8();
    }

    /**
     * Returns true if etcd has a registry, and false if it has none of a registry's keys.
     *
     * @throws IOException if etcd has a registry's keys, but not its id; the message explains what to do
     */
    static boolean check(Etcd etcd, EtcdKeys keys) throws IOException {
        if (etcd.exists(keys.meta())) {
            return true;
        }
        boolean hasData = hasData(etcd, keys);
        boolean isRestoring = etcd.exists(keys.restoreMarker());
        if (etcd.exists(keys.meta())) {
            return true; // another gateway or a restore has completed the registry during the reads above
        }
        if (isRestoring) {
            throw unfinishedRestore(keys);
        }
        if (hasData) {
            String meta = keys.meta().toStringUtf8();
            throw new IOException("etcd has keys under " + keys.prefix() + ", but the registry id (" + meta
                    + ") is missing, so the registry may be incomplete; restore an etcd snapshot, or restore a backup"
                    + " into a new etcd-prefix. If you are certain that only this key was lost, run 'etcdctl put "
                    + meta
                    + " 0' and then rollcall-gateway adopt-restore");
        }
        return false;
    }

    private static IOException unfinishedRestore(EtcdKeys keys) {
        return new IOException("a restore into etcd under " + keys.prefix()
                + " has not finished; wait for it, or run 'rollcall-gateway restore' again if it was interrupted");
    }

    /** Returns whether etcd has any key of a registry or of the record store. */
    static boolean hasData(Etcd etcd, EtcdKeys keys) throws EtcdException {
        return hasKeys(etcd, keys.watched()) || hasKeys(etcd, keys.rows()) || hasKeys(etcd, keys.records());
    }

    private static boolean hasKeys(Etcd etcd, ByteString prefix) throws EtcdException {
        return etcd.range(Requests.all(prefix).setCountOnly(true).build()).getCount() > 0;
    }
}
