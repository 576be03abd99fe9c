package io.rollcall.server.admin.jointoken;

import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.jointoken.JoinTokens;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of {@link AdminFacade} for join tokens. Queries never block. A change is durable when its method returns,
 * and throws {@link ChangeRefusedException} if the namespace is not managed.
 */
public final class JoinTokenFacade {

    private final Backend backend;
    private final RoleBindings access;

    public JoinTokenFacade(AdminFacade viewer) {
        this.backend = viewer.backend();
        this.access = viewer.access();
    }

    /** Returns a namespace's join tokens, newest first. A token stays listed for a week after it expires. */
    public List<JoinTokenRecord> all(String namespace) {
        return managed(namespace)
                .map(managed -> backend.tenants().state().tokens().all(managed.ref()))
                .orElse(List.of());
    }

    /** Returns the usable join tokens of all of the user's namespaces, ordered by namespace. */
    public Stream<JoinTokenRecord> usable(Instant now) {
        return backend.tenants().state().tokens().all().stream()
                .filter(token -> token.state(now) == JoinTokenRecord.State.USABLE)
                .filter(token -> managed(token.namespace().name())
                        .filter(it -> it.ref().equals(token.namespace()))
                        .isPresent())
                .sorted(Comparator.comparing(
                                (JoinTokenRecord token) -> token.namespace().name())
                        .thenComparing(JoinTokenRecord::createdAt));
    }

    /**
     * Creates a join token. Requires an administrator of the namespace.
     *
     * @throws ChangeRefusedException if all IDs that the token permits are taken, reserved for pods or revoked, or if
     *     the namespace has too many usable tokens
     */
    public CreatedToken create(Actor actor, String namespace, JoinTokenOptions options)
            throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, namespace);
        ManagedNamespace managed = backend.managed().requireLatest(namespace);
        backend.managed().requireCanIssue(managed);
        backend.tenants().state().identities().requireCanEnroll(managed, options);
        if (!backend.managed().restartIdleTime(actor.administrator(), managed)) {
            throw new ChangeRefusedException(
                    ChangeRefusedException.NOT_FOUND, "the namespace " + namespace + " does not exist");
        }
        JoinTokens.Created created =
                backend.tenants().state().tokens().create(actor.administrator(), managed.ref(), options);
        return new CreatedToken(
                backend.tenants()
                        .enrollment()
                        .issuing()
                        .orElseThrow()
                        .endpoint()
                        .joinToken(namespace, Optional.of(created.secret())),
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
    public void revoke(Actor actor, String namespace, String id, String reason)
            throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, namespace);
        ManagedNamespace managed = backend.managed().requireLatest(namespace);
        backend.tenants().state().tokens().revoke(actor.administrator(), managed.ref(), id, reason);
    }

    /**
     * Returns the join token with which Kubernetes pods enroll in a namespace. Unlike other join tokens, it contains no
     * secret. Returns empty if the namespace has no rule that lets pods enroll.
     */
    public Optional<JoinToken> kubernetesJoinToken(String namespace) {
        return managed(namespace)
                .filter(managed -> managed.kubernetes() != null)
                .flatMap(_ -> backend.tenants().enrollment().issuing())
                .map(issuing -> issuing.endpoint().joinToken(namespace, Optional.empty()));
    }

    /**
     * Returns the audience that a pod's service account token must have for the pod to enroll in this namespace. The
     * result is available even before the namespace is configured to let pods enroll.
     */
    public String kubernetesAudience(String namespace) {
        return KubernetesRule.audience(backend.tenants().enrollment().trustDomain(), namespace);
    }

    /**
     * Returns why this gateway recently refused an enrollment with the join token. Returns empty if there was no
     * refusal, or if the token's node has received credentials since then.
     */
    public Optional<Problem> lastRefusal(JoinTokenRecord token) {
        return access.canView(token.namespace().name()) ? backend.diagnoser().of(token) : Optional.empty();
    }

    private Optional<ManagedNamespace> managed(String name) {
        return access.canView(name) ? backend.managed().find(name) : Optional.empty();
    }
}
