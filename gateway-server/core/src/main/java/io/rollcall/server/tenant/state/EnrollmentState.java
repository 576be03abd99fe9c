package io.rollcall.server.tenant.state;

import io.rollcall.server.store.DamagedRecords;
import java.util.Optional;

/** The stored records of enrollment, which every gateway has in memory. */
public record EnrollmentState(
        ManagedNamespaces namespaces,
        JoinTokens tokens,
        Identities identities,
        RenewalLog renewals,
        DamagedRecords damaged) {
    /** Deletes the records that no longer have an effect. Blocks while it writes to the store. */
    public void prune() {
        // A namespace whose own record is damaged would look as if it had been deleted.
        if (damaged.isEmpty()) {
            new RecordPruner(namespaces, tokens, identities, renewals).prune();
        }
    }

    /** Returns an identity of a managed namespace, with the time of its last renewal. Never blocks. */
    public Optional<EnrolledIdentity> identity(String namespace, IdentityName name) {
        return namespaces
                .find(namespace)
                .flatMap(managed -> identities.find(managed.ref(), name))
                .map(renewals::withLastRenewal);
    }
}
