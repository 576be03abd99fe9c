package io.rollcall.server.store;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.MarkRestored;
import io.rollcall.server.registry.MarkRestored.Marked;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks and adjusts the records from a backup or an etcd snapshot during a restore, before any gateway uses them. For
 * example, a filter can revoke join tokens. The store cannot do this itself, because it does not interpret the content
 * of records.
 */
public interface RestoreFilter {
    /**
     * Returns the records to store in place of the given ones.
     *
     * @param records all records of a backup. The adoption of a snapshot calls this method several times instead, with
     *     all records of one kind, and the result must then have the same keys.
     * @throws IOException if the records must not be restored; the message explains what to do
     */
    List<RawRecord> apply(List<RawRecord> records, RestoreRecord restore) throws IOException;

    /** Returns the namespaces that the records define, each with the revision at which its registry begins. */
    Map<NamespaceName, Long> firstRevisions(List<RawRecord> records);

    /**
     * Returns the changes that mark a restored store's namespaces (B11). A namespace without nodes is marked too,
     * because its first cluster may have formed after the backup.
     *
     * @param records at least the records that define namespaces
     */
    default Map<NamespaceName, Marked> mark(
            Map<NamespaceName, StoredNamespace> stored, List<RawRecord> records, long branch, Instant now) {
        Map<NamespaceName, Marked> marked = new HashMap<>();
        firstRevisions(records).forEach((name, first) -> {
            NamespaceState state = stored.containsKey(name) ? stored.get(name).state() : null;
            MarkRestored.of(state, first, branch, now).ifPresent(changes -> marked.put(name, changes));
        });
        return marked;
    }
}
