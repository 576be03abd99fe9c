package io.rollcall.server.admin.backend;

import io.rollcall.join.JoinToken;
import io.rollcall.server.admin.ConsoleActions.ActionRefusedException;
import io.rollcall.server.admin.ConsoleActions.Actor;
import io.rollcall.server.admin.ConsoleEnrollment;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.enroll.Enrollment;
import io.rollcall.server.tenant.state.Administrator;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.EnrollmentState;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.JoinTokenOptions;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.JoinTokens;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.ManagedNamespaces.NameCheck;
import io.rollcall.server.tenant.state.NamespaceSettings;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the console and its API access to managed namespaces, join tokens and enrolled identities. Thread-safe. */
public final class EnrollmentConsole implements ConsoleEnrollment {
    private static final Logger log = LoggerFactory.getLogger(EnrollmentConsole.class);

    private final Enrollment enrollment;
    private final EnrollmentState state;
    private final NameCheck nameCheck;
    private final RegistryActions actions;

    public EnrollmentConsole(Enrollment enrollment, NameCheck nameCheck, RegistryActions actions) {
        this.enrollment = enrollment;
        this.state = enrollment.state();
        this.nameCheck = nameCheck;
        this.actions = actions;
    }

    @Override
    public boolean isEnabled() {
        return enrollment.issuing().isPresent();
    }

    @Override
    public NamespaceSettings initialSettings() {
        return enrollment.initialSettings();
    }

    @Override
    public Optional<ManagedNamespace> namespace(String name) {
        return state.namespaces().find(name);
    }

    @Override
    public void createNamespace(Actor actor, String name, NamespaceSettings settings)
            throws IOException, ActionRefusedException {
        requireUsableRule(NamespaceSettings.DEFAULT, settings);
        try {
            state.namespaces().create(administrator(actor), parse(name), settings, nameCheck);
        } catch (ChangeRefusedException e) {
            throw refused(e);
        }
        enrollment.applyChanges();
    }

    static NamespaceName parse(String name) throws ChangeRefusedException {
        try {
            return new NamespaceName(name);
        } catch (IllegalArgumentException e) {
            throw new ChangeRefusedException("the name is invalid (" + e.getMessage() + ")");
        }
    }

    @Override
    public void configureNamespace(Actor actor, ManagedNamespace previous, NamespaceSettings settings)
            throws IOException, ActionRefusedException {
        requireUsableRule(previous.settings(), settings);
        state.namespaces().configure(administrator(actor), previous, settings);
        enrollment.applyChanges();
    }

    private void requireUsableRule(NamespaceSettings previous, NamespaceSettings settings)
            throws ActionRefusedException {
        KubernetesRule rule = settings.kubernetes();
        try {
            if (rule != null && !rule.equals(previous.kubernetes())) {
                enrollment.requireUsable(rule);
            }
        } catch (ChangeRefusedException e) {
            throw refused(e);
        }
    }

    @Override
    public ManagedNamespace rotateCa(Actor actor, String namespace, boolean immediately)
            throws IOException, ActionRefusedException {
        ManagedNamespace rotated =
                change(namespace, managed -> state.namespaces().rotateCa(administrator(actor), managed, immediately));
        enrollment.applyChanges();
        return rotated;
    }

    @Override
    public Optional<JoinToken> kubernetesJoinToken(String namespace) {
        return namespace(namespace)
                .filter(managed -> managed.settings().kubernetes() != null)
                .flatMap(managed -> enrollment.issuing())
                .map(issuing -> issuing.endpoint().joinToken(namespace, Optional.empty()));
    }

    @Override
    public List<JoinTokenRecord> joinTokens(String namespace) {
        return namespace(namespace)
                .map(managed -> state.tokens().all(managed.ref()))
                .orElse(List.of());
    }

    @Override
    public CreatedToken createJoinToken(Actor actor, String namespace, JoinTokenOptions options)
            throws IOException, ActionRefusedException {
        JoinTokens.Created created = change(namespace, managed -> {
            state.namespaces().requireCanIssue(managed);
            state.identities().requireCanEnroll(managed, options);
            return state.tokens().create(administrator(actor), managed.ref(), options);
        });
        return new CreatedToken(
                enrollment.issuing().orElseThrow().endpoint().joinToken(namespace, Optional.of(created.secret())),
                created.stored());
    }

    @Override
    public void revokeJoinToken(Actor actor, String namespace, String id, String reason)
            throws IOException, ActionRefusedException {
        change(namespace, managed -> {
            state.tokens().revoke(administrator(actor), managed.ref(), id, reason);
            return id;
        });
    }

    @Override
    public List<EnrolledIdentity> identities(String namespace) {
        return namespace(namespace).stream()
                .flatMap(managed -> state.identities().all(managed.ref()).stream())
                .map(state.renewals()::withLastRenewal)
                .sorted(Comparator.comparing(EnrolledIdentity::name))
                .toList();
    }

    @Override
    public Optional<EnrolledIdentity> identity(String namespace, IdentityName name) {
        return namespace(namespace)
                .flatMap(managed -> state.identities().find(managed.ref(), name))
                .map(state.renewals()::withLastRenewal);
    }

    @Override
    public Optional<String> revoke(Actor actor, String namespace, IdentityName name, String reason)
            throws IOException, ActionRefusedException {
        Optional<String> token = change(
                namespace, managed -> state.identities().revoke(administrator(actor), managed.ref(), name, reason));
        name.nodeId().ifPresent(node -> removeIfListed(actor, namespace, node));
        return token;
    }

    /**
     * Peers would otherwise keep discovering the node until its lease expires. Only the owner's writer can decide
     * whether the node is listed, because a registration may still be in progress.
     */
    private void removeIfListed(Actor actor, String namespace, int node) {
        try {
            actions.removeRevokedNode(actor, namespace, node);
        } catch (ActionRefusedException e) {
            log.atWarn()
                    .addKeyValue("namespace", namespace)
                    .addKeyValue("node", node)
                    .log(
                            "The node has lost its access, but may stay listed until its lease expires: {}",
                            e.getMessage());
        }
    }

    @Override
    public void forget(Actor actor, String namespace, IdentityName name) throws IOException, ActionRefusedException {
        change(namespace, managed -> {
            state.identities().forget(administrator(actor), managed.ref(), name);
            return name;
        });
        name.nodeId().ifPresent(node -> removeIfListed(actor, namespace, node));
    }

    private interface NamespaceChange<T> {
        T apply(ManagedNamespace namespace) throws IOException, ChangeRefusedException;
    }

    private <T> T change(String namespace, NamespaceChange<T> change) throws IOException, ActionRefusedException {
        try {
            return change.apply(state.namespaces()
                    .findLatest(namespace)
                    .orElseThrow(() -> new ChangeRefusedException(namespace + " is not a managed namespace; if it is"
                            + " defined in the configuration file, its own CA issues and revokes its credentials")));
        } catch (ChangeRefusedException e) {
            throw refused(e);
        }
    }

    static Administrator administrator(Actor actor) {
        return new Administrator(actor.user(), actor.conditions());
    }

    static ActionRefusedException refused(ChangeRefusedException refusal) {
        return new ActionRefusedException("Nothing was changed: " + refusal.getMessage() + ".");
    }
}
