package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.actions.EnrollmentOperations;
import io.rollcall.server.admin.page.AuditedActions;
import io.rollcall.server.admin.view.ActionRefusedException;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.Revocation;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Serves {@code /api/v1/namespaces/{name}/identities}: the enrolled nodes, operators and readers of a namespace. */
public final class IdentityApi {

    private static final String PATH = "/api/v1/namespaces/{name}/identities";

    /** The approximate size of an identity in memory. */
    private static final long IDENTITY_BYTES = 700;

    private final AuditedActions actions;
    private final Clock clock;

    public IdentityApi(AuditedActions actions, Clock clock) {
        this.actions = actions;
        this.clock = clock;
    }

    public void register(RoutesConfig routes) {
        routes.get(PATH, this::list);
        routes.post(PATH + "/{kind}/{id}/revoke", this::revoke);
        routes.delete(PATH + "/{kind}/{id}", this::forget);
    }

    private void list(Context ctx) {
        ManagedNamespace namespace = ManagedNamespaceApi.requested(ctx);
        List<EnrolledIdentity> identities = Viewer.of(ctx).facade().enrollment().identities(namespace.name());
        Instant now = clock.instant();
        Predicate<EnrolledIdentity> outdated =
                Viewer.of(ctx).facade().enrollment().outdated(namespace.name(), now);
        JsonLists.respond(
                ctx,
                new Identities(List.of()),
                identities,
                identity -> Identity.of(identity, outdated.test(identity), now),
                IDENTITY_BYTES * identities.size());
    }

    private void revoke(Context ctx) throws ActionRefusedException {
        String reason = JsonBody.of(ctx, JsonBody.REASON).reason();
        IdentityName name = requested(ctx);
        Optional<String> token =
                actions.perform(ctx, EnrollmentOperations.revokeIdentity(ctx.pathParam("name"), name), reason);
        ctx.json(new Revoked(name.toString(), token.orElse(null)));
    }

    private void forget(Context ctx) throws ActionRefusedException {
        String reason = JsonBody.of(ctx, JsonBody.REASON).optionalReason();
        actions.perform(ctx, EnrollmentOperations.forgetIdentity(ctx.pathParam("name"), requested(ctx)), reason);
        ctx.status(HttpStatus.NO_CONTENT);
    }

    private static IdentityName requested(Context ctx) {
        return EnrollmentOperations.requestedIdentity(ctx).name();
    }

    record Identities(List<Identity> identities) {}

    /** @param revokedJoinTokenId see {@link EnrollmentFacade#revoke} */
    record Revoked(String identity, @Nullable String revokedJoinTokenId) {}

    record Identity(
            String identity,
            @Nullable String name,
            boolean ephemeral,
            String state,
            String keyFingerprint,
            @Nullable String joinTokenId,
            @Nullable String pod,
            Instant enrolledAt,
            Instant renewedAt,
            int caGeneration,
            boolean outdated,
            @Nullable Revocation revocation) {

        static Identity of(EnrolledIdentity identity, boolean outdated, Instant now) {
            EnrolledIdentity.Pod pod = identity.pod();
            return new Identity(
                    identity.name().toString(),
                    identity.machineName(),
                    identity.ephemeral(),
                    identity.state(now).label(),
                    identity.key(),
                    identity.joinToken(),
                    pod == null ? null : pod.name(),
                    identity.enrolledAt(),
                    identity.renewedAt(),
                    identity.authority(),
                    outdated,
                    identity.revocation());
        }
    }
}
