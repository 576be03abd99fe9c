package io.rollcall.adminui;

import io.rollcall.adminui.ConsoleActions.ActionRefusedException;
import io.rollcall.adminui.ConsoleActions.Actor;
import io.rollcall.join.JoinToken;
import io.rollcall.records.EnrolledIdentity;
import io.rollcall.records.IdentityName;
import io.rollcall.records.JoinTokenOptions;
import io.rollcall.records.JoinTokenRecord;
import io.rollcall.records.ManagedNamespace;
import io.rollcall.records.NamespaceSettings;
import java.util.List;
import java.util.Optional;

/** The enrollment of a gateway without a master key. The system tests cover managed namespaces with a real gateway. */
final class DisabledEnrollment implements ConsoleEnrollment {
    @Override
    public boolean isEnabled() {
        return false;
    }

    @Override
    public Optional<ManagedNamespace> namespace(String name) {
        return Optional.empty();
    }

    @Override
    public void createNamespace(Actor actor, String name, NamespaceSettings settings) throws ActionRefusedException {
        throw refused();
    }

    @Override
    public void configureNamespace(Actor actor, ManagedNamespace previous, NamespaceSettings settings)
            throws ActionRefusedException {
        throw refused();
    }

    @Override
    public ManagedNamespace rotateCa(Actor actor, String namespace, boolean immediately) throws ActionRefusedException {
        throw refused();
    }

    @Override
    public Optional<JoinToken> kubernetesJoinToken(String namespace) {
        return Optional.empty();
    }

    @Override
    public List<JoinTokenRecord> joinTokens(String namespace) {
        return List.of();
    }

    @Override
    public CreatedToken createJoinToken(Actor actor, String namespace, JoinTokenOptions options)
            throws ActionRefusedException {
        throw refused();
    }

    @Override
    public void revokeJoinToken(Actor actor, String namespace, String id, String reason) throws ActionRefusedException {
        throw refused();
    }

    @Override
    public List<EnrolledIdentity> identities(String namespace) {
        return List.of();
    }

    @Override
    public Optional<EnrolledIdentity> identity(String namespace, IdentityName name) {
        return Optional.empty();
    }

    @Override
    public Optional<String> revoke(Actor actor, String namespace, IdentityName name, String reason)
            throws ActionRefusedException {
        throw refused();
    }

    @Override
    public void forget(Actor actor, String namespace, IdentityName name) throws ActionRefusedException {
        throw refused();
    }

    private static ActionRefusedException refused() {
        return new ActionRefusedException("Nothing was changed: this gateway has no master key.");
    }
}
