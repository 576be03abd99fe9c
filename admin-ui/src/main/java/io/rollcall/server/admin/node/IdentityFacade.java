package io.rollcall.server.admin.node;

import io.rollcall.peer.NodeRemoval;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of {@link AdminFacade} for the enrolled identities of managed namespaces. Queries never block. A change is
 * durable when its method returns, and throws {@link ChangeRefusedException} if the namespace is not managed.
 */
public final class IdentityFacade {
    private static final Logger log = LoggerFactory.getLogger(IdentityFacade.class);

    private final Backend backend;
    private final RoleBindings access;

    public IdentityFacade(AdminFacade viewer) {
        this(viewer.backend(), viewer.access());
    }

    IdentityFacade(Backend backend, RoleBindings access) {
        this.backend = backend;
        this.access = access;
    }

    /** Returns a namespace's enrolled and revoked identities, ordered by name. */
    public List<EnrolledIdentity> all(String namespace) {
        return managed(namespace).stream()
                .flatMap(managed -> backend.tenants().state().identities().all(managed.ref()).stream())
                .map(backend.tenants().state().renewals()::withLastRenewal)
                .sorted(Comparator.comparing(EnrolledIdentity::name))
                .toList();
    }

    /** Returns the identities of all of the user's namespaces that can still renew, ordered by namespace and name. */
    public Stream<EnrolledIdentity> enrolled(Instant now) {
        return backend.managed().all().stream()
                .map(ManagedNamespace::name)
                .sorted()
                .flatMap(namespace -> all(namespace).stream())
                .filter(identity -> identity.state(now) == EnrolledIdentity.State.ENROLLED);
    }

    /** Returns the IDs of the join tokens with which further identities can enroll, newest first. */
    Stream<String> usableJoinTokens(String namespace, Instant now) {
        return managed(namespace).stream()
                .flatMap(managed -> backend.tenants().state().tokens().all(managed.ref()).stream())
                .filter(token -> token.state(now) == JoinTokenRecord.State.USABLE)
                .map(JoinTokenRecord::id);
    }

    public Optional<EnrolledIdentity> find(String namespace, IdentityName name) {
        return access.canView(namespace) ? backend.tenants().state().identity(namespace, name) : Optional.empty();
    }

    /**
     * Returns a test for outdated identities: those that are still enrolled, but whose holders have not yet installed
     * the current gateway addresses and CAs.
     */
    public Predicate<EnrolledIdentity> outdated(String namespace, Instant now) {
        Optional<String> current = backend.tenants()
                .enrollment()
                .rollout()
                .flatMap(rollout -> managed(namespace).map(rollout::version));
        return identity -> current.isPresent()
                && identity.state(now) == EnrolledIdentity.State.ENROLLED
                && !identity.version().equals(current.get());
    }

    /**
     * Revokes an identity (E4). Its connections are closed within five seconds, and it is removed from the node list.
     * Its name cannot be enrolled again until the identity is deleted with {@linkplain #forget forget}. Requires an
     * administrator of the namespace.
     *
     * <p>If the join token with which the identity enrolled is still usable, that token is revoked too, because the
     * revoked node could use it to enroll under another ID.
     *
     * @return the ID of the join token that was also revoked, if any
     * @throws ChangeRefusedException if the identity has been revoked, removed or given to another machine since the
     *     caller read {@code seen}
     */
    public Optional<String> revoke(Actor actor, EnrolledIdentity seen, String reason)
            throws IOException, ChangeRefusedException {
        String namespace = seen.namespace().name();
        access.require(Role.ADMINISTRATOR, namespace);
        backend.managed().requireLatest(namespace);
        Optional<String> token = backend.tenants().state().identities().revoke(actor.administrator(), seen, reason);
        seen.name().nodeId().ifPresent(node -> removeIfListed(actor, namespace, node));
        return token;
    }

    /**
     * Deletes an enrolled or revoked identity, so that its name can be enrolled again. Its credentials stop working.
     * Requires an administrator of the namespace.
     *
     * @throws ChangeRefusedException if the identity has been revoked, removed or given to another machine since the
     *     caller read {@code seen}
     */
    public void forget(Actor actor, EnrolledIdentity seen) throws IOException, ChangeRefusedException {
        String namespace = seen.namespace().name();
        access.require(Role.ADMINISTRATOR, namespace);
        backend.managed().requireLatest(namespace);
        backend.tenants().state().identities().forget(actor.administrator(), seen);
        seen.name().nodeId().ifPresent(node -> removeIfListed(actor, namespace, node));
    }

    /**
     * Removes a node from the registry after its identity has been revoked or deleted, so that its peers stop
     * discovering it without waiting for its lease to expire. The removal is submitted even if the node is not listed
     * yet, because a registration may be in progress.
     */
    private void removeIfListed(Actor actor, String namespace, int node) {
        try {
            removeRevokedNode(actor, namespace, node);
        } catch (ChangeRefusedException e) {
            log.atWarn()
                    .addKeyValue("namespace", namespace)
                    .addKeyValue("node", node)
                    .log(
                            "The node has lost its access, but may stay listed until its lease expires: {}",
                            e.getMessage());
        }
    }

    /** Removes a node whose credentials have just been revoked or deleted. Also succeeds if the node is not listed. */
    public void removeRevokedNode(Actor actor, String namespace, int node) throws ChangeRefusedException {
        backend.actions()
                .submit(actor.asOperatorOf(namespace, access)
                        .setRemoveRevokedNode(NodeRemoval.newBuilder().setNodeId(node)));
    }

    private Optional<ManagedNamespace> managed(String name) {
        return access.canView(name) ? backend.managed().find(name) : Optional.empty();
    }
}
