package io.rollcall.server.admin.viewer;

import io.rollcall.protocol.JoinToken;
import io.rollcall.server.base.config.NamespaceDefinition;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.deletion.IdleRule;
import io.rollcall.server.tenant.deletion.NamespaceDeleter;
import io.rollcall.server.tenant.enroll.Enrollment;
import io.rollcall.server.tenant.namespace.NamespaceEditor;
import io.rollcall.server.tenant.state.Administrator;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.JoinTokenOptions;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.JoinTokens;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.ManagedNamespaces;
import io.rollcall.server.tenant.state.NamespaceRecord;
import io.rollcall.server.tenant.state.Team;
import io.rollcall.server.tenant.state.Teams;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of {@link AdminFacade} for namespaces, their join tokens and their enrolled identities. When a method
 * returns, its change is durable and in effect on this gateway. A query blocks only if its comment says so.
 *
 * <p>A change throws {@link ChangeRefusedException} if the namespace is not managed, or for the reasons that the method
 * lists. It throws {@link IOException} if the store did not confirm the change. That exception is a
 * {@link WriteConflictException} if another request changed the namespace or the actor's account first.
 */
public final class EnrollmentFacade {
    private static final Logger log = LoggerFactory.getLogger(EnrollmentFacade.class);
    private static final int MAX_NAMED_MEMBERS = 20;

    private final Enrollment enrollment;
    private final NamespaceDeleter deleter;
    private final RegistryFacade actions;
    private final RoleBindings access;

    EnrollmentFacade(Enrollment enrollment, NamespaceDeleter deleter, RegistryFacade actions, RoleBindings access) {
        this.enrollment = enrollment;
        this.deleter = deleter;
        this.actions = actions;
        this.access = access;
    }

    /**
     * Returns whether this gateway has a master key. Without one, it cannot issue credentials for managed namespaces.
     */
    public boolean isEnabled() {
        return enrollment.issuing().isPresent();
    }

    /** Returns the gateway-wide default settings. Each applies to the namespaces that do not set their own value. */
    public Settings defaults() {
        return enrollment.editor().defaults();
    }

    /**
     * Returns the default settings for a new namespace of the same kind as the given one. Managed namespaces and
     * namespaces with an external CA have different defaults.
     */
    public Settings defaultsFor(NamespaceRecord namespace) {
        return namespace.issued() == null
                ? defaults()
                : withInitialTimeouts(NamespaceSettings.NONE).over(defaults());
    }

    /** See {@link NamespaceEditor#howToChangeImported}. */
    public String howToChangeImported() {
        return enrollment.editor().howToChangeImported();
    }

    /** See {@link NamespaceEditor#withInitialTimeouts}. */
    public NamespaceSettings withInitialTimeouts(NamespaceSettings requested) {
        return enrollment.editor().withInitialTimeouts(requested);
    }

    /** Returns the record of a served namespace. */
    public Optional<NamespaceRecord> record(String name) {
        return namespaces().records().find(name).filter(record -> access.canView(name) && record.isServed());
    }

    /**
     * Returns whether the namespace exists and is served. Blocks, because it reads the store instead of the cache, in
     * case another gateway has just created the namespace.
     */
    public boolean exists(String name) throws IOException {
        return access.canView(name)
                && namespaces()
                        .records()
                        .findLatest(name)
                        .filter(NamespaceRecord::isServed)
                        .isPresent();
    }

    /**
     * Returns whether a namespace already has these settings, so that a request for them would change nothing. Returns
     * false for a namespace that a configuration file defines. This method blocks while it reads the store.
     *
     * @param issuing computes the requested rules for issuing credentials from the current rules, or is null if the
     *     request does not set them
     */
    public boolean hasSettings(String name, NamespaceSettings own, @Nullable UnaryOperator<IssuanceRules> issuing) {
        try {
            return exists(name)
                    && deleter.unserved().stream()
                            .noneMatch(other -> other.name().value().equals(name))
                    && record(name)
                            .filter(found -> found.source() == NamespaceRecord.Source.API)
                            .filter(found ->
                                    enrollment.editor().merge(found, own).equals(found.settings()))
                            .filter(found -> issuing == null
                                    || (found.issued() != null
                                            && issuing.apply(found.issued().settings())
                                                    .equals(found.issued().settings())))
                            .isPresent();
        } catch (IOException | IllegalArgumentException e) {
            // The caller now tries to apply the settings. If the problem persists, that attempt reports it to the user
            // and records it in the audit log.
            return false;
        }
    }

    /** Returns the team that owns a namespace, or empty if it has none. */
    public Optional<Team> teamOf(String namespace) {
        return record(namespace)
                .map(NamespaceRecord::team)
                .flatMap(enrollment.state().teams()::findById);
    }

    /** Decides whether a role in a team lets the user create or delete the namespace, and set these fields. */
    public Delegation delegation(String namespace, Collection<String> fields) {
        if (access.teamsWith(Role.ADMINISTRATOR).isEmpty()) {
            return Delegation.NONE;
        }
        Teams teams = enrollment.state().teams();
        Optional<NamespaceRecord> existing = namespaces().records().find(namespace);
        Optional<Team> owner = existing.isPresent()
                ? existing.map(NamespaceRecord::team).flatMap(teams::findById)
                : Team.prefixOf(namespace).flatMap(teams::find);
        return Delegation.of(
                access,
                owner.filter(team -> access.allowsInTeam(Role.ADMINISTRATOR, team.id())),
                existing.map(NamespaceRecord::external).isPresent(),
                fields);
    }

    /** Returns whether the user may change a namespace's credential settings, and delete it. */
    public boolean mayManage(String namespace) {
        return access.allows(Role.ADMINISTRATOR, NamespaceName.GATEWAY)
                || delegation(namespace, List.of()).team() != null;
    }

    /**
     * Checks that the user either has the administrator role in {@code scope}, or may make the change as an
     * administrator of the namespace's team. Returns the identity under which to write the change.
     *
     * <p>If the user acts as a team's administrator, the returned identity makes each write conditional on the team
     * still existing. This gateway's cache may be outdated, and the team may have been deleted and replaced by a new
     * team with the same name. Without the condition, the old team's administrator could change the new team's
     * namespaces.
     */
    private Administrator authorize(Actor actor, String scope, Supplier<Delegation> delegation)
            throws ChangeRefusedException {
        Team team = access.canCreateNamespaces() && !access.allows(Role.ADMINISTRATOR, scope)
                ? delegation.get().team()
                : null;
        if (team == null) {
            access.require(Role.ADMINISTRATOR, scope);
            return actor.administrator();
        }
        return actor.administrator().requiring(enrollment.state().teams().condition(team));
    }

    /** See {@link NamespaceEditor#apply}. Requires an administrator of all namespaces, or a {@link #delegation}. */
    public NamespaceEditor.Result applyNamespace(
            Actor actor, NamespaceDefinition definition, boolean trustOnly, NamespaceEditor.Step last)
            throws IOException, ChangeRefusedException {
        Administrator by = authorize(
                actor,
                NamespaceName.GATEWAY,
                () -> delegation(definition.name().value(), Delegation.fields(definition)));
        try {
            NamespaceEditor editor = enrollment.editor();
            if (definition instanceof NamespaceDefinition.External external) {
                return editor.apply(by, external, trustOnly, last, deleter::requireAvailable);
            }
            NamespaceEditor.Result result = editor.applyManaged(
                    by,
                    (NamespaceDefinition.Managed) definition,
                    trustOnly,
                    last,
                    deleter::requireUnused,
                    enrollment::requireUsable);
            if (last == NamespaceEditor.Step.STORE) {
                enrollment.applyChanges();
            }
            return result;
        } catch (IllegalArgumentException e) {
            throw invalidSettings(e);
        }
    }

    /**
     * Returns where a user needs the administrator role to make this change: in the namespace itself, or in all
     * namespaces ({@code NamespaceName.GATEWAY}).
     *
     * <p>Quotas need the role in all namespaces, because they divide the gateway's capacity. So do the issuance rules,
     * because a Kubernetes rule contains a URL that the gateway fetches.
     */
    public static String scope(NamespaceRecord namespace, NamespaceSettings changes, @Nullable IssuanceRules issuing) {
        return issuing != null
                        || !Delegation.TEAM_FIELDS.containsAll(changes.values().keySet())
                ? NamespaceName.GATEWAY
                : namespace.name();
    }

    /**
     * See {@link NamespaceEditor#configure}. Requires an administrator of the change's {@link #scope}, or a
     * {@link #delegation}.
     *
     * @param previous the namespace as the user saw it
     */
    public void configureNamespace(
            Actor actor, NamespaceRecord previous, NamespaceSettings changes, @Nullable IssuanceRules issuing)
            throws IOException, ChangeRefusedException {
        Administrator by = authorize(
                actor,
                scope(previous, changes, issuing),
                () -> delegation(previous.name(), Delegation.fields(previous, changes, issuing)));
        try {
            if (issuing != null) {
                requireUsableRule(Objects.requireNonNull(previous.issued()).settings(), issuing);
            }
            enrollment.editor().configure(by, previous, changes, issuing);
        } catch (IllegalArgumentException e) {
            throw invalidSettings(e);
        }
        enrollment.applyChanges();
    }

    private void requireUsableRule(IssuanceRules previous, IssuanceRules settings) {
        KubernetesRule rule = settings.kubernetes();
        if (rule != null && !rule.equals(previous.kubernetes())) {
            enrollment.requireUsable(rule);
        }
    }

    /** Returns a managed namespace, or empty if the namespace does not exist or has an external CA. */
    public Optional<ManagedNamespace> namespace(String name) {
        return access.canView(name) ? namespaces().find(name) : Optional.empty();
    }

    /**
     * Creates a managed namespace with a new CA. Requires an administrator of all namespaces, or a {@link #delegation}.
     *
     * @param idleTime the idle time after which the gateway deletes the namespace, or null to keep it
     * @throws ChangeRefusedException if the name is invalid or in use, or the master key is missing or wrong
     */
    public void createNamespace(
            Actor actor, String name, IssuanceRules settings, NamespaceSettings own, @Nullable Duration idleTime)
            throws IOException, ChangeRefusedException {
        Administrator by = authorize(
                actor, NamespaceName.GATEWAY, () -> delegation(name, Delegation.fields(own, settings, idleTime)));
        try {
            requireUsableRule(IssuanceRules.DEFAULT, settings);
            NamespaceSettings initial = NamespaceSettings.NONE.merge(own, defaults());
            namespaces().create(by, parse(name), settings, initial, idleTime, deleter::requireUnused);
        } catch (IllegalArgumentException e) {
            throw invalidSettings(e);
        }
        enrollment.applyChanges();
    }

    /**
     * Returns the namespaces that have stored data but that the gateway does not serve, because they are unconfigured,
     * damaged or being deleted. The list is ordered by name. This method never blocks.
     *
     * <p>The list is empty unless the user may view all namespaces. A role in one of these namespaces is not enough,
     * because a role refers to a namespace only by name. The role may be meant for a future namespace of that name,
     * while the leftover data belongs to another tenant.
     */
    public List<NamespaceDeleter.Unserved> unserved() {
        return access.canViewAll() ? deleter.unserved() : List.of();
    }

    /**
     * Deletes a namespace that the configuration file does not define, and its data. Requires an
     * administrator of all namespaces, or a {@link #delegation}. Blocks for up to ten seconds.
     *
     * @param force whether to proceed despite a {@link #deletionWarning}
     * @return true if the deletion is complete, or false if it continues in the background
     * @throws ChangeRefusedException if a configuration file defines the namespace, or there is nothing to delete
     */
    public boolean deleteNamespace(Actor actor, String namespace, boolean force)
            throws IOException, ChangeRefusedException {
        Administrator by = authorize(actor, NamespaceName.GATEWAY, () -> delegation(namespace, List.of()));
        if (!access.allows(Role.ADMINISTRATOR, NamespaceName.GATEWAY)) {
            // The user acts as a team's administrator, so each write must carry the conditions that enforce this
            // permission. If the namespace's record is damaged, the deleter discards it without checking any
            // conditions. Refuse that case here: requireManaged reads the record, and throws if it is damaged.
            ManagedNamespace seen = requireManaged(namespace);
            by = by.requiring(namespaces().records().condition(seen.ref()));
        }
        Optional<String> warning = deletionWarning(namespace);
        if (warning.isPresent() && !force) {
            throw new ChangeRefusedException(
                    "members_expected", warning.get() + " To delete the namespace anyway, use --force.");
        }
        return deleter.delete(by, parse(namespace));
    }

    /**
     * Returns the warning to show before a team's namespace is deleted. There is a warning if the cluster still expects
     * members that keep data on disk, or if its state is unknown and it may have such members. Returns empty otherwise,
     * and for a namespace without a team.
     */
    public Optional<String> deletionWarning(String namespace) {
        if (record(namespace).map(NamespaceRecord::team).isEmpty()) {
            return Optional.empty();
        }
        Optional<List<Integer>> known = deleter.membersWithDisks(new NamespaceName(namespace));
        if (known.isEmpty()) {
            return Optional.of(namespace + " may still expect members with disks, because its state is unknown.");
        }
        return known.filter(members -> !members.isEmpty())
                .map(members -> namespace + " still expects members with disks: "
                        + members.stream()
                                .limit(MAX_NAMED_MEMBERS)
                                .map(id -> label(namespace, IdentityName.node(id)))
                                .collect(Collectors.joining(", "))
                        + (members.size() > MAX_NAMED_MEMBERS ? " and others" : "")
                        + ". They keep their data, but lose their credentials and the record of their cluster.");
    }

    private String label(String namespace, IdentityName node) {
        return node
                + identity(namespace, node)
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
        ManagedNamespace rotated = namespaces().rotateCa(actor.administrator(), requireManaged(namespace), immediately);
        enrollment.applyChanges();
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
        ManagedNamespace advanced = namespaces().forceRotation(actor.administrator(), requireManaged(namespace));
        enrollment.applyChanges();
        return advanced;
    }

    /**
     * Returns a test for outdated identities: those that are still enrolled, but whose holders have not yet installed
     * the current gateway addresses and CAs.
     */
    public Predicate<EnrolledIdentity> outdated(String namespace, Instant now) {
        Optional<String> current =
                enrollment.rollout().flatMap(rollout -> namespace(namespace).map(rollout::version));
        return identity -> current.isPresent()
                && identity.state(now) == EnrolledIdentity.State.ENROLLED
                && !identity.version().equals(current.get());
    }

    /**
     * For a namespace that is deleted when idle, explains why it still exists. Returns empty for any other namespace.
     */
    public Optional<String> idleStatus(String namespace, ClusterHealth cluster, Instant now) {
        return namespace(namespace).flatMap(managed -> IdleRule.explain(cluster, managed, enrollment.state(), now));
    }

    /**
     * Returns the join token with which Kubernetes pods enroll in a namespace. Unlike other join tokens, it contains no
     * secret. Returns empty if the namespace has no rule that lets pods enroll.
     */
    public Optional<JoinToken> kubernetesJoinToken(String namespace) {
        return namespace(namespace)
                .filter(managed -> managed.settings().kubernetes() != null)
                .flatMap(managed -> enrollment.issuing())
                .map(issuing -> issuing.endpoint().joinToken(namespace, Optional.empty()));
    }

    /**
     * Returns the audience that a pod's service account token must have for the pod to enroll in this namespace. The
     * result is available even before the namespace is configured to let pods enroll.
     */
    public String kubernetesAudience(String namespace) {
        return KubernetesRule.audience(enrollment.trustDomain(), namespace);
    }

    /** Returns a namespace's join tokens, newest first. A token stays listed for a week after it expires. */
    public List<JoinTokenRecord> joinTokens(String namespace) {
        return namespace(namespace)
                .map(managed -> enrollment.state().tokens().all(managed.ref()))
                .orElse(List.of());
    }

    /**
     * Creates a join token. Requires an administrator of the namespace.
     *
     * @throws ChangeRefusedException if all IDs that the token permits are taken, reserved for pods or revoked, or if
     *     the namespace has too many usable tokens
     */
    public CreatedToken createJoinToken(Actor actor, String namespace, JoinTokenOptions options)
            throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, namespace);
        ManagedNamespace managed = requireManaged(namespace);
        namespaces().requireCanIssue(managed);
        enrollment.state().identities().requireCanEnroll(managed, options);
        JoinTokens.Created created = enrollment.state().tokens().create(actor.administrator(), managed.ref(), options);
        return new CreatedToken(
                enrollment.issuing().orElseThrow().endpoint().joinToken(namespace, Optional.of(created.secret())),
                created.stored());
    }

    /**
     * A newly created join token, and the record that the gateway has stored for it.
     *
     * @param token the token with its secret, which cannot be retrieved again
     */
    public record CreatedToken(JoinToken token, JoinTokenRecord stored) {}

    /**
     * Revokes a join token, which does not affect the identities that it has enrolled. Requires an administrator of the
     * namespace.
     *
     * @throws ChangeRefusedException if the token does not exist or is already revoked
     */
    public void revokeJoinToken(Actor actor, String namespace, String id, String reason)
            throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, namespace);
        ManagedNamespace managed = requireManaged(namespace);
        enrollment.state().tokens().revoke(actor.administrator(), managed.ref(), id, reason);
    }

    /** Returns a namespace's enrolled and revoked identities, ordered by name. */
    public List<EnrolledIdentity> identities(String namespace) {
        return namespace(namespace).stream()
                .flatMap(managed -> enrollment.state().identities().all(managed.ref()).stream())
                .map(enrollment.state().renewals()::withLastRenewal)
                .sorted(Comparator.comparing(EnrolledIdentity::name))
                .toList();
    }

    /**
     * Returns the names of the user's namespaces in which a machine with this name has enrolled, ignoring case. A
     * namespace may appear more than once.
     */
    Stream<String> namespacesOfMachine(String machine) {
        return enrollment.state().identities().named(machine).stream()
                .map(EnrolledIdentity::namespace)
                .filter(ref ->
                        namespace(ref.name()).filter(it -> it.ref().equals(ref)).isPresent())
                .map(ManagedNamespace.Ref::name);
    }

    public Optional<EnrolledIdentity> identity(String namespace, IdentityName name) {
        return access.canView(namespace) ? enrollment.state().identity(namespace, name) : Optional.empty();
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
        requireManaged(namespace);
        Optional<String> token = enrollment.state().identities().revoke(actor.administrator(), seen, reason);
        seen.name().nodeId().ifPresent(node -> removeIfListed(actor, namespace, node));
        return token;
    }

    /**
     * Removes a node from the registry after its identity has been revoked or deleted, so that its peers stop
     * discovering it without waiting for its lease to expire. The removal is submitted even if the node is not listed
     * yet, because a registration may be in progress.
     */
    private void removeIfListed(Actor actor, String namespace, int node) {
        try {
            actions.removeRevokedNode(actor, namespace, node);
        } catch (ChangeRefusedException e) {
            log.atWarn()
                    .addKeyValue("namespace", namespace)
                    .addKeyValue("node", node)
                    .log(
                            "The node has lost its access, but may stay listed until its lease expires: {}",
                            e.getMessage());
        }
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
        requireManaged(namespace);
        enrollment.state().identities().forget(actor.administrator(), seen);
        seen.name().nodeId().ifPresent(node -> removeIfListed(actor, namespace, node));
    }

    private ManagedNamespaces namespaces() {
        return enrollment.state().namespaces();
    }

    /** Reads the namespace from the store, because another gateway may just have changed it. */
    private ManagedNamespace requireManaged(String namespace) throws IOException, ChangeRefusedException {
        return namespaces()
                .findLatest(namespace)
                .orElseThrow(() -> new ChangeRefusedException(namespace + " is not a managed namespace; if it has"
                        + " an external CA, that CA issues and revokes its credentials"));
    }

    private static ChangeRefusedException invalidSettings(IllegalArgumentException cause) {
        return new ChangeRefusedException("invalid_settings", String.valueOf(cause.getMessage()));
    }
}
