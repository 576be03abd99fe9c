package io.rollcall.server.tenant.deletion;

import io.rollcall.server.store.records.RecordStore.Change;
import java.io.IOException;
import java.util.List;

/** Stored records that belong to a namespace by its name, and would otherwise pass to the next user of that name. */
@FunctionalInterface
public interface NamespaceRecords {

    /**
     * Removes the namespace's records. May be called again after a failure.
     *
     * @param conditions the conditions for each write. They fail once the name may have a new user.
     */
    void removeAll(String namespace, List<Change> conditions) throws IOException;
}
