package io.rollcall.server.tenant.state;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Machine;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.state.ManagedNamespace.Ref;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Groups the stored records that enrollment uses, such as managed namespaces, join tokens and identities. Every gateway
 * caches all of them in memory.
 */
public record EnrollmentState(
        ManagedNamespaces namespaces,
        JoinTokens tokens,
        Identities identities,
        RenewalLog renewals,
        DamagedRecords damaged) {
    private static final Logger log = LoggerFactory.getLogger(EnrollmentState.class);

    public Teams teams() {
        return namespaces.records().teams();
    }

    /** Deletes the records that no longer have an effect. Blocks while it writes to the store. */
    public void prune() {
        try {
            namespaces.records().maintain();
        } catch (IOException e) {
            log.debug("Cannot store imported namespaces or delete unused chunks; will retry: {}", e.getMessage());
        }
        // Delete nothing while any record is damaged. A namespace whose own record is damaged would look deleted, and
        // would lose its tokens and identities.
        if (damaged.isEmpty()) {
            deleteObsolete();
        }
    }

    /** Returns all identities that can still renew their credentials, across all namespaces. Never blocks. */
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

    /** Describes the machine that has a node's ID. Never blocks. */
    public Machine machine(NamespaceName namespace, int node) {
        ManagedNamespace managed = namespaces.find(namespace.value()).orElse(null);
        if (managed == null) {
            return Machine.UNKNOWN;
        }
        Optional<EnrolledIdentity> identity = identities.find(managed.ref(), IdentityName.node(node));
        KubernetesRule rule = managed.settings().kubernetes();
        return new Machine(
                true,
                identity.filter(EnrolledIdentity::ephemeral).isPresent(),
                identity.map(EnrolledIdentity::pod)
                        .map(pod -> new Machine.Pod(rule == null ? "" : rule.namespace(), pod.name())));
    }

    /** Caches which namespaces were deleted, for the duration of one pruning pass. */
    final class DeletedNamespaces {
        private final Map<Ref, Boolean> known = new HashMap<>();

        boolean contains(Ref namespace) throws IOException {
            if (!known.containsKey(namespace)) {
                // If the namespace is missing from the cache, also read the store before treating it as deleted.
                // Another gateway may just have created it.
                known.put(
                        namespace,
                        !is(namespace, namespaces.find(namespace.name()))
                                && !is(namespace, namespaces.findLatest(namespace.name())));
            }
            return Boolean.TRUE.equals(known.get(namespace));
        }

        private static boolean is(Ref namespace, Optional<ManagedNamespace> found) {
            return found.map(ManagedNamespace::ref).equals(Optional.of(namespace));
        }
    }

    /**
     * Returns whether a CA rotation can take its next step. That is the case once every identity with an unexpired
     * certificate has confirmed that it has the credentials of the current step. Revoked identities never renew their
     * credentials, so the rotation does not wait for them. Their certificates come from the old CA, so the other nodes
     * refuse them once that CA is retired.
     */
    private boolean isStepComplete(ManagedNamespace namespace, Instant now) {
        String step = namespace.caVersion(now);
        return identities.all(namespace.ref()).stream()
                .filter(identity -> identity.revocation() == null)
                .filter(identity -> now.isBefore(renewals.lastExpiry(namespace, identity)))
                .allMatch(identity -> identity.version().startsWith(step));
    }

    /**
     * Deletes the records that no longer have an effect: retired CAs, old join tokens, and everything that belonged to
     * a deleted namespace. Every gateway runs this method, and if two delete the same record, one of the writes fails
     * harmlessly. Blocks while it writes to the store. If a write fails, the next pass continues the work.
     */
    private void deleteObsolete() {
        try {
            DeletedNamespaces deleted = new DeletedNamespaces();
            namespaces.advanceRotations(this::isStepComplete);
            tokens.prune(deleted);
            identities.prune(deleted);
        } catch (WriteConflictException e) {
            log.debug("Stopped pruning, because another gateway or request is changing the same records");
        } catch (IOException e) {
            log.warn("Cannot delete obsolete enrollment records; will retry: {}", e.getMessage());
        }
        renewals.prune();
    }
}
