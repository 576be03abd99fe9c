package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.store.RegistryIds;
import java.io.IOException;
import java.security.SecureRandom;

/** Distinguishes a complete registry and an unused prefix from a registry that is only partly there (D3). */
final class RegistryPresence {
    private RegistryPresence() {}

    /** Returns the registry id. If etcd has no registry yet, an id is generated and stored first. */
    static String findOrCreate(Etcd etcd, EtcdKeys keys, SeenRevision seen, SecureRandom random) throws IOException {
        if (!check(etcd, keys)) {
            seen.requireNoRegistrySeen(keys.prefix());
        }
        String newId = RegistryIds.newId(random);
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addCompare(Requests.hasModRevision(keys.meta(), 0))
                .addCompare(Requests.hasModRevision(keys.unfinishedImport(), 0))
                .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8(newId), 0))
                .addFailure(Requests.read(keys.meta()))
                .build());
        String id = response.getSucceeded() ? newId : idIn(response);
        if (id.isEmpty()) {
            throw unfinishedImport(keys); // the import began after the check above
        }
        return id;
    }

    /** Returns the registry id that a failed transaction has read, or an empty string if there is none. */
    static String idIn(TxnResponse response) {
        return response.getResponses(0).getResponseRange().getKvsList().stream()
                .map(value -> value.getValue().toStringUtf8())
                .findFirst()
                .orElse("");
    }

    /**
     * Returns true if etcd has a registry, and false if it has none of a registry's keys.
     *
     * @throws IOException if etcd has a registry's keys, but not its id; the message explains what to do
     */
    static boolean check(Etcd etcd, EtcdKeys keys) throws IOException {
        if (exists(etcd, keys.meta())) {
            return true;
        }
        boolean hasData =
                hasKeys(etcd, keys.watched()) || hasKeys(etcd, keys.rows()) || hasKeys(etcd, keys.consoleRecords());
        boolean isImporting = exists(etcd, keys.unfinishedImport());
        if (exists(etcd, keys.meta())) {
            return true; // another gateway or an import has completed the registry during the reads above
        }
        if (isImporting) {
            throw unfinishedImport(keys);
        }
        if (hasData) {
            String meta = keys.meta().toStringUtf8();
            throw new IOException("etcd has keys under " + keys.prefix() + ", but the registry id (" + meta
                    + ") is missing, so the registry may be incomplete; restore an etcd snapshot, or delete the keys"
                    + " and import a backup. If you are certain that only this key was lost, run 'etcdctl put " + meta
                    + " 0' and then rollcall-gateway adopt-restore");
        }
        return false;
    }

    static IOException unfinishedImport(EtcdKeys keys) {
        return new IOException("an import into etcd under " + keys.prefix()
                + " has not finished; wait for it, or run rollcall-gateway restore again if it was interrupted");
    }

    static boolean hasKeys(Etcd etcd, ByteString prefix) throws EtcdException {
        return etcd.range(Requests.all(prefix).setCountOnly(true).build()).getCount() > 0;
    }

    private static boolean exists(Etcd etcd, ByteString key) throws EtcdException {
        return etcd.range(Requests.get(key)).getKvsCount() > 0;
    }
}
