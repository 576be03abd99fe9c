package io.rollcall.server.admin.viewer;

import io.rollcall.join.JoinToken;
import io.rollcall.server.admin.ConsoleActions.ActionRefusedException;
import io.rollcall.server.admin.ConsoleActions.Actor;
import io.rollcall.server.admin.ConsoleBackend;
import io.rollcall.server.admin.ConsoleEnrollment;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.JoinTokenOptions;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.NamespaceSettings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Wraps {@link ConsoleEnrollment} to enforce the roles that its methods name. */
final class PermittedEnrollment implements ConsoleEnrollment {
    private final ConsoleEnrollment gateway;
    private final RoleBindings access;

    PermittedEnrollment(ConsoleEnrollment gateway, RoleBindings access) {
        this.gateway = gateway;
        this.access = access;
    }

    @Override
    public boolean isEnabled() {
        return gateway.isEnabled();
    }

    @Override
    public NamespaceSettings initialSettings() {
        return gateway.initialSettings();
    }

    @Override
    public Optional<ManagedNamespace> namespace(String name) {
        return access.canView(name) ? gateway.namespace(name) : Optional.empty();
    }

    @Override
    public void createNamespace(Actor actor, String name, NamespaceSettings settings)
            throws IOException, ActionRefusedException {
        requireAdministrator(ConsoleBackend.GATEWAY);
        gateway.createNamespace(actor, name, settings);
    }

    @Override
    public void configureNamespace(Actor actor, ManagedNamespace previous, NamespaceSettings settings)
            throws IOException, ActionRefusedException {
        requireAdministrator(ConsoleBackend.GATEWAY);
        gateway.configureNamespace(actor, previous, settings);
    }

    @Override
    public ManagedNamespace rotateCa(Actor actor, String namespace, boolean immediately)
            throws IOException, ActionRefusedException {
        requireAdministrator(immediately ? ConsoleBackend.GATEWAY : namespace);
        return gateway.rotateCa(actor, namespace, immediately);
    }

    @Override
    public Optional<JoinToken> kubernetesJoinToken(String namespace) {
        return access.canView(namespace) ? gateway.kubernetesJoinToken(namespace) : Optional.empty();
    }

    @Override
    public List<JoinTokenRecord> joinTokens(String namespace) {
        return access.canView(namespace) ? gateway.joinTokens(namespace) : List.of();
    }

    @Override
    public CreatedToken createJoinToken(Actor actor, String namespace, JoinTokenOptions options)
            throws IOException, ActionRefusedException {
        requireAdministrator(namespace);
        return gateway.createJoinToken(actor, namespace, options);
    }

    @Override
    public void revokeJoinToken(Actor actor, String namespace, String id, String reason)
            throws IOException, ActionRefusedException {
        requireAdministrator(namespace);
        gateway.revokeJoinToken(actor, namespace, id, reason);
    }

    @Override
    public List<EnrolledIdentity> identities(String namespace) {
        return access.canView(namespace) ? gateway.identities(namespace) : List.of();
    }

    @Override
    public Optional<EnrolledIdentity> identity(String namespace, IdentityName name) {
        return access.canView(namespace) ? gateway.identity(namespace, name) : Optional.empty();
    }

    @Override
    public Optional<String> revoke(Actor actor, String namespace, IdentityName name, String reason)
            throws IOException, ActionRefusedException {
        requireAdministrator(namespace);
        return gateway.revoke(actor, namespace, name, reason);
    }

    @Override
    public void forget(Actor actor, String namespace, IdentityName name) throws IOException, ActionRefusedException {
        requireAdministrator(namespace);
        gateway.forget(actor, namespace, name);
    }

    private void requireAdministrator(String scope) throws ActionRefusedException {
        PermittedActions.require(access, Role.ADMINISTRATOR, scope);
    }
}
