package io.rollcall.server.admin.namespace;

import static com.google.common.base.Preconditions.checkArgument;

import io.rollcall.admin.NamespaceTypes.Xds;
import io.rollcall.peer.BootstrapReset;
import io.rollcall.peer.LeaderClearing;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.view.QuotaReport;
import io.rollcall.server.admin.view.XdsReport;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Delegation;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.api.xds.XdsStatus;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceKey.Setter;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.deletion.IdleRule;
import io.rollcall.server.tenant.deletion.NamespaceDeleter;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.namespace.NamespaceEditor;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Mode;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.team.Teams;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link AdminFacade} that creates, configures and deletes namespaces, rotates their CAs and resets their
 * clusters. When a method returns, its change is durable and in effect on this gateway. A query blocks only if its
 * comment says so.
 *
 * <p>A change throws {@link IOException} if the store did not confirm it. That exception is a
 * {@link WriteConflictException} if another request changed the namespace or the actor's account first.
 */
public final class NamespaceFacade {
    private final Backend backend;
    private final RoleBindings access;

    public NamespaceFacade(AdminFacade viewer) {
        this.backend = viewer.backend();
        this.access = viewer.access();
    }

    /** Returns whether this gateway has a master key, without which it cannot issue credentials. */
    public boolean canIssueCredentials() {
        return backend.managed().authorities().isPresent();
    }

    /** See {@link NamespaceEditor#defaults}. */
    public NamespaceSettings defaults(NamespaceKind kind) {
        return backend.tenants().editor().defaults(kind);
    }

    /** See {@link NamespaceEditor#derivedTimeouts}. */
    public Set<NamespaceKey<?>> derivedTimeouts(NamespaceKind kind) {
        return backend.tenants().editor().derivedTimeouts(kind);
    }

    /** See {@link NamespaceEditor#effectiveSettings}. */
    NamespaceSettings effectiveSettings(NamespaceRecord namespace) {
        return backend.tenants().editor().effectiveSettings(namespace);
    }

    /** See {@link NamespaceEditor#howToChangeImported}. */
    String howToChangeImported() {
        return backend.tenants().editor().howToChangeImported();
    }

    /**
     * Returns the namespaces that have stored data but that the gateway does not serve, because they are unconfigured,
     * damaged or being deleted. The list is ordered by name. This method never blocks.
     *
     * <p>A role in one of these namespaces reveals only that it is damaged, because a role refers to a namespace only
     * by name. The role may be meant for a future namespace of that name, while the leftover data belongs to another
     * tenant.
     */
    public List<NamespaceDeleter.Unserved> unserved() {
        if (access.canViewAll()) {
            return backend.deleter().unserved();
        }
        return backend.registry().damaged().keySet().stream()
                .filter(name ->
                        access.canView(name.value()) && backend.registry().isDamaged(name))
                .sorted()
                .map(name -> new NamespaceDeleter.Unserved(name, NamespaceDeleter.Cause.DAMAGED, 0))
                .toList();
    }

    /**
     * For a namespace that is deleted when idle, explains why it still exists. Returns empty for any other namespace.
     */
    public Optional<String> idleStatus(String namespace, ClusterHealth cluster, Instant now) {
        return managed(namespace)
                .flatMap(managed ->
                        IdleRule.explain(cluster, managed, backend.tenants().state(), now));
    }

    /** Returns a namespace's quotas and their usage, or an empty list if the namespace does not exist. */
    public List<QuotaReport> quotas(String namespace) {
        return find(namespace)
                .map(found -> backend.quotaUsage().of(found.name(), found.state()))
                .orElse(List.of());
    }

    /**
     * Returns the status of a namespace's xDS clients. The report is empty if no xDS client has connected to the
     * namespace.
     */
    public Xds xds(String namespace) {
        return XdsReport.of(
                find(namespace).map(found -> backend.xds().status(found.name())).orElse(XdsStatus.EMPTY));
    }

    /** Returns the stored files and options of a namespace with an external CA. May block while it reads the store. */
    ExternalTrust loadTrust(NamespaceRecord namespace) throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, NamespaceName.GATEWAY);
        return backend.tenants()
                .namespaces()
                .load(new NamespaceName(namespace.name()), Objects.requireNonNull(namespace.external()));
    }

    /** Prepares to apply a document in any mode but {@code UPDATE}, for which {@link #update} exists. */
    public NamespaceChange change(NamespaceDocument document, Mode mode) {
        String name = document.name().value();
        NamespaceRecord seen = stored(name).orElse(null);
        Teams teams = backend.tenants().teams();
        Delegation delegation =
                Delegation.of(access, teams, name, seen, document.keys()).suggestingNames(access, name);
        return new NamespaceChange(
                backend,
                document,
                mode,
                seen,
                new NamespacePermission(access, NamespaceName.GATEWAY, delegation, teams));
    }

    /** Prepares to update a namespace, provided that it still has the settings that the user saw. */
    public NamespaceChange update(NamespaceRecord seen, NamespaceDocument document) {
        checkArgument(seen.name().equals(document.name().value()), "the document describes another namespace");
        return new NamespaceChange(backend, document, Mode.UPDATE, seen, permissionToUpdate(seen, document.keys()));
    }

    boolean maySet(NamespaceRecord namespace, NamespaceKey<?> key) {
        return permissionToUpdate(namespace, List.of(key)).isGranted();
    }

    private NamespacePermission permissionToUpdate(NamespaceRecord seen, List<NamespaceKey<?>> keys) {
        boolean isOwn = keys.stream().allMatch(key -> key.isSettableBy(Setter.NAMESPACE));
        return permission(isOwn ? seen.name() : NamespaceName.GATEWAY, seen.name(), seen, keys);
    }

    NamespacePermission permissionToDelete(String name) {
        return permission(NamespaceName.GATEWAY, name, stored(name).orElse(null), List.of());
    }

    private NamespacePermission permission(
            String scope, String name, @Nullable NamespaceRecord seen, List<NamespaceKey<?>> keys) {
        Teams teams = backend.tenants().teams();
        return new NamespacePermission(access, scope, Delegation.of(access, teams, name, seen, keys), teams);
    }

    /**
     * Deletes a namespace that the configuration file does not define, and its data. Requires the
     * {@link #permissionToDelete}. Blocks for up to ten seconds.
     *
     * @param force whether to proceed despite a {@link #deletionObstacle}
     * @return true if the deletion is complete, or false if it continues in the background
     * @throws ChangeRefusedException if a configuration file defines the namespace, or there is nothing to delete
     */
    public boolean delete(Actor actor, String namespace, boolean force) throws IOException, ChangeRefusedException {
        Administrator by = permissionToDelete(namespace).authorize(actor);
        if (!access.allows(Role.ADMINISTRATOR, NamespaceName.GATEWAY)) {
            // The user acts as a team's administrator, so each write must carry the conditions that enforce this
            // permission. If the namespace's record is damaged, the deleter discards it without checking any
            // conditions. Refuse that case here: requireLatest reads the record, and throws if it is damaged.
            ManagedNamespace seen = backend.managed().requireLatest(namespace);
            by = by.requiring(backend.tenants().namespaces().condition(seen.ref()));
        }
        Optional<String> warning = deletionObstacle(namespace);
        if (warning.isPresent() && !force) {
            throw new ChangeRefusedException(
                    "members_expected", warning.get() + " To delete the namespace anyway, use --force.");
        }
        return backend.deleter().delete(by, parse(namespace));
    }

    /**
     * Returns the warning about members with disks, if the deletion must be forced because a team owns the namespace.
     */
    Optional<String> deletionObstacle(String namespace) {
        return stored(namespace)
                .map(NamespaceRecord::team)
                .flatMap(_ -> diskWarnings(namespace).ofDeletion());
    }

    DiskWarnings diskWarnings(String namespace) {
        Optional<List<Integer>> members = access.visible(namespace)
                .map(backend.deleter()::membersWithDisks)
                .orElse(Optional.of(List.of()));
        return new DiskWarnings(namespace, members, id -> label(namespace, IdentityName.node(id)));
    }

    private String label(String namespace, IdentityName node) {
        return node
                + backend.tenants()
                        .state()
                        .identity(namespace, node)
                        .map(EnrolledIdentity::machineName)
                        .map(machine -> " (" + machine + ")")
                        .orElse("");
    }

    private static NamespaceName parse(String name) throws ChangeRefusedException {
        try {
            return new NamespaceName(name);
        } catch (IllegalArgumentException e) {
            throw new ChangeRefusedException("the name is invalid (" + e.getMessage() + ")");
        }
    }

    /**
     * Starts replacing a namespace's CA. The rotation then completes automatically. Requires an administrator of the
     * namespace or, if {@code immediately} is set, of all namespaces.
     *
     * @param immediately whether the new CA starts signing certificates at once, without waiting until all nodes trust
     *     it. An immediate rotation does not need the old CA's key, so it also repairs a namespace after the gateway's
     *     master key was lost or replaced.
     * @return the updated namespace, which includes the schedule of the rotation
     * @throws ChangeRefusedException if the master key is missing. An ordinary rotation is also refused if the master
     *     key is wrong or another rotation is in progress. An immediate one is refused if the namespace already trusts
     *     the maximum number of CAs.
     */
    public ManagedNamespace rotateCa(Actor actor, String namespace, boolean immediately)
            throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, immediately ? NamespaceName.GATEWAY : namespace);
        ManagedNamespace rotated = backend.managed()
                .rotateCa(actor.administrator(), backend.managed().requireLatest(namespace), immediately);
        backend.tenants().updater().applyChanges();
        return rotated;
    }

    /**
     * Advances the current CA rotation by one step, without waiting for outdated nodes to renew their credentials.
     * Requires an administrator of the namespace.
     *
     * @throws ChangeRefusedException if no rotation is in progress
     */
    public ManagedNamespace forceRotation(Actor actor, String namespace) throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, namespace);
        ManagedNamespace advanced = backend.managed()
                .forceRotation(actor.administrator(), backend.managed().requireLatest(namespace));
        backend.tenants().updater().applyChanges();
        return advanced;
    }

    /**
     * Clears the recorded leader and term within the current epoch, so that a report of any term is accepted again.
     *
     * @param reason the user's reason, which is written to the audit log
     * @throws ChangeRefusedException if the change cannot be made
     */
    public void clearLeader(Actor actor, String namespace, String reason) throws ChangeRefusedException {
        backend.actions()
                .submit(actor.asOperatorOf(namespace, access)
                        .setClearLeader(LeaderClearing.newBuilder().setReason(reason)));
    }

    /**
     * Resets the namespace's bootstrap state. This starts a new epoch, in which the next node that registers creates a
     * new cluster.
     *
     * @param epoch the epoch to end; the reset is refused if this is no longer the current epoch
     * @param force whether to reset even though nodes are running
     * @param reason the user's reason for the reset, which is written to the audit log
     * @throws ChangeRefusedException if the reset is refused or cannot be made
     */
    public void resetBootstrap(Actor actor, String namespace, long epoch, boolean force, String reason)
            throws ChangeRefusedException {
        backend.actions()
                .submit(actor.asOperatorOf(namespace, access)
                        .setResetBootstrap(BootstrapReset.newBuilder()
                                .setEpoch(epoch)
                                .setForce(force)
                                .setReason(reason)));
    }

    /** Returns a record whether or not the user may see it, so it must only decide what the user may do. */
    private Optional<NamespaceRecord> stored(String name) {
        return backend.tenants().namespaces().find(name);
    }

    private Optional<ManagedNamespace> managed(String name) {
        return access.canView(name) ? backend.managed().find(name) : Optional.empty();
    }

    private Optional<NamespaceRegistry> find(String name) {
        return access.visible(name).flatMap(backend.registry()::find);
    }
}
