package io.rollcall.server.cluster;

import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.memory.InMemoryStore;
import io.rollcall.server.store.records.RecordStore;

/**
 * The places where a gateway keeps its data. The {@link Cluster} that has opened them also closes them.
 *
 * @param auditSink writes each change of the registry to the audit log before the change is committed
 */
public record Storage(Audit audit, AuditSink auditSink, RegistryStore registry, RecordStore records) {
    /** Returns whether the registry survives a restart. */
    public boolean isDurable() {
        return !(registry instanceof InMemoryStore);
    }
}
