package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RequestOp;
import io.rollcall.server.store.RestoreRecord;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The records of all restores into etcd. A restore may run on a machine without an audit log, so it leaves its record
 * in etcd, and each gateway copies that record to its own log at startup.
 */
public final class RestoreHistory {
    private RestoreHistory() {}

    static RequestOp put(EtcdKeys keys, RestoreRecord record) throws IOException {
        return Requests.put(
                keys.restoreRecord(record.registry()), ChecksummedValue.write(RestoreRecord.ROW, "", 0, record), 0);
    }

    /**
     * Returns the restores since this gateway last saved its state, oldest first.
     *
     * @param registry the current registry id
     */
    public static List<RestoreRecord> unseen(Etcd etcd, EtcdKeys keys, SeenRevision seen, String registry)
            throws IOException {
        if (seen.registry().equals(registry)) {
            return List.of();
        }
        // The saved revision may belong to another etcd, so the current registry's record is always included.
        long seenRevision = seen.revision(seen.registry());
        ByteString current = keys.restoreRecord(registry);
        return read(
                etcd,
                keys,
                value -> value.getModRevision() > seenRevision || value.getKey().equals(current));
    }

    /** Returns whether a restore has replaced the registry with the given id. */
    static boolean hasReplaced(Etcd etcd, EtcdKeys keys, String registry) throws IOException {
        return read(etcd, keys, value -> true).stream()
                .anyMatch(record -> record.previousRegistry().equals(registry));
    }

    private static List<RestoreRecord> read(Etcd etcd, EtcdKeys keys, Predicate<KeyValue> filter) throws IOException {
        SortedMap<Long, RestoreRecord> byRevision = new TreeMap<>();
        Snapshot.forEach(etcd, keys.restoreRecord(""), 0, value -> {
            if (filter.test(value)) {
                byRevision.put(
                        value.getModRevision(), ChecksummedValue.read(RestoreRecord.ROW, "", 0, value.getValue()));
            }
        });
        return List.copyOf(byRevision.values());
    }
}
