package io.rollcall.server.tenant.state;

import io.rollcall.server.store.DamagedRecords;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stored records of enrollment, which every gateway has in memory. */
public record EnrollmentState(
        ManagedNamespaces namespaces,
        JoinTokens tokens,
        Identities identities,
        RenewalLog renewals,
        DamagedRecords damaged) {
    private static final Logger log = LoggerFactory.getLogger(EnrollmentState.class);

    /** Deletes the records that no longer have an effect. Blocks while it writes to the store. */
    public void prune() {
        try {
            namespaces.records().maintain();
        } catch (IOException e) {
            log.debug("Cannot store imported namespaces or delete unused chunks; will retry: {}", e.getMessage());
        }
        // A namespace whose own record is damaged would look as if it had been deleted.
        if (damaged.isEmpty()) {
            new RecordPruner(namespaces, tokens, identities, renewals).prune();
        }
    }

    /** Returns the identities of all namespaces that can still renew. Never blocks. */
    public Stream<EnrolledIdentity> enrolled(Instant now) {
        return namespaces.all().stream()
                .flatMap(namespace -> identities.all(namespace.ref()).stream())
                .filter(identity -> identity.state(now) == EnrolledIdentity.State.ENROLLED);
    }

    /** Returns an identity of a managed namespace, with the time of its last renewal. Never blocks. */
    public Optional<EnrolledIdentity> identity(String namespace, IdentityName name) {
        return namespaces
                .find(namespace)
                .flatMap(managed -> identities.find(managed.ref(), name))
                .map(renewals::withLastRenewal);
    }
}
