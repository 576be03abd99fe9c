package io.rollcall.server.tenant.identity;

import io.rollcall.protocol.RevocationList;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Machine;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.authority.ManagedNamespaces;
import io.rollcall.server.tenant.jointoken.JoinTokens;
import io.rollcall.server.tenant.namespace.record.DeletedNamespaces;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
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

    /**
     * Loads the join tokens and identities.
     *
     * @throws IOException if the store cannot be read
     */
    public static EnrollmentState load(
            BasePart base,
            DamagedRecords store,
            ManagedNamespaces namespaces,
            GatewayBudget budget,
            TrustPolicies policies)
            throws IOException {
        Consumer<String> changed = name -> base.changed(new NamespaceName(name));
        JoinTokens tokens = new JoinTokens(store, budget, changed, namespaces.random(), base.clock());
        Identities identities = new Identities(
                store,
                tokens,
                budget,
                changed,
                name -> policies.advanceGeneration(new NamespaceName(name)),
                base.clock());
        Instant restoredAt = RestoreRecord.find(store).map(RestoreRecord::time).orElse(Instant.MIN);
        return new EnrollmentState(namespaces, tokens, identities, new RenewalLog(identities, restoredAt), store);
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

    /** Returns the keys that the namespace's nodes must refuse among themselves. Never blocks. */
    public RevocationList revocations(ManagedNamespace namespace) {
        return identities.revocations().of(namespace, renewals.restoredAt());
    }

    /** Describes the machine that has a node's ID. Never blocks. */
    public Machine machine(NamespaceName namespace, int node) {
        ManagedNamespace managed = namespaces.find(namespace.value()).orElse(null);
        if (managed == null) {
            return Machine.UNKNOWN;
        }
        Optional<EnrolledIdentity> identity = identities.find(managed.ref(), IdentityName.node(node));
        KubernetesRule rule = managed.kubernetes();
        return new Machine(
                true,
                identity.filter(EnrolledIdentity::ephemeral).isPresent(),
                identity.map(EnrolledIdentity::pod)
                        .map(pod -> new Machine.Pod(rule == null ? "" : rule.namespace(), pod.name())));
    }

    /**
     * Returns whether a CA rotation can take its next step. That is the case once every identity with an unexpired
     * certificate has confirmed that it has the credentials of the current step. Revoked identities never renew their
     * credentials, so the rotation does not wait for them.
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
            DeletedNamespaces deleted = new DeletedNamespaces(namespaces.records());
            namespaces.advanceRotations(this::isStepComplete);
            tokens.prune(deleted);
            identities.prune(deleted, namespaces);
        } catch (WriteConflictException _) {
            log.debug("Stopped pruning, because another gateway or request is changing the same records");
        } catch (IOException e) {
            log.warn("Cannot delete obsolete enrollment records; will retry: {}", e.getMessage());
        }
        renewals.prune();
    }
}
