package io.rollcall.server.tenant.deletion;

import io.rollcall.server.store.records.RecordStore.Change;
import java.io.IOException;
import java.util.List;

/**
 * One kind of stored record that refers to its namespace by name, such as blocked certificates. These records must be
 * removed when the namespace is deleted, or a later namespace of the same name would inherit them.
 */
@FunctionalInterface
public interface NamespaceRecords {

    /**
     * Removes the namespace's records. May be called again after a failure.
     *
     * @param conditions the conditions to add to each write. They make the write fail if the deletion has been
     *     completed in the meantime. A new namespace may have taken the name by then, and its records must not be
     *     removed.
     */
    void removeAll(String namespace, List<Change> conditions) throws IOException;
}
