package io.rollcall.server.admin.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.actions.EnrollmentOperations;
import io.rollcall.server.admin.page.AuditedActions;
import io.rollcall.server.admin.view.ActionRefusedException;
import io.rollcall.server.admin.viewer.EnrollmentFacade.CreatedToken;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.JoinTokenOptions;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.NodeIdRange;
import io.rollcall.server.tenant.state.Revocation;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serves {@code /api/v1/namespaces/{name}/join-tokens}. Only the response that creates a token contains its secret. */
public record JoinTokenApi(AuditedActions actions, Clock clock) {

    private static final String PATH = "/api/v1/namespaces/{name}/join-tokens";

    /** The approximate size of a token in memory. */
    private static final long TOKEN_BYTES = 1_000;

    public void register(RoutesConfig routes) {
        routes.get(PATH, this::list);
        routes.post(PATH, this::create);
        routes.post(PATH + "/{id}/revoke", this::revoke);
    }

    private void list(Context ctx) {
        List<JoinTokenRecord> tokens = tokens(ctx);
        Instant now = clock.instant();
        JsonLists.respond(
                ctx, new Tokens(List.of()), tokens, token -> Token.of(token, now), TOKEN_BYTES * tokens.size());
    }

    private void create(Context ctx) throws ActionRefusedException {
        JoinTokenOptions options =
                options(JsonBody.of(ctx, "identity", "node_ids", "max_uses", "lifetime", "ephemeral", "description"));
        String namespace = ManagedNamespaceApi.requested(ctx).name();
        CreatedToken created = actions.perform(ctx, EnrollmentOperations.createJoinToken(namespace, options), "");
        ctx.status(HttpStatus.CREATED)
                .json(new Created(created.token().format(), Token.of(created.stored(), clock.instant())));
    }

    private static JoinTokenOptions options(JsonBody body) {
        JoinTokenOptions defaults = JoinTokenOptions.DEFAULT;
        IdentityName identity = body.parsed("identity", IdentityName::parse).orElse(null);
        NodeIdRange nodeIds =
                body.parsed("node_ids", NodeIdRange::parse).orElse(identity == null ? defaults.nodeIds() : null);
        int uses = body.number("max_uses", 1, JoinTokenOptions.MAX_USES)
                .map(Long::intValue)
                .orElse(defaults.maxUses());
        try {
            return new JoinTokenOptions(
                    identity,
                    nodeIds,
                    uses,
                    body.seconds("lifetime").orElse(defaults.lifetime()),
                    body.flag("ephemeral"),
                    body.text("description").orElse(""));
        } catch (IllegalArgumentException e) {
            throw new BadRequestResponse(String.valueOf(e.getMessage())); // The message names the options.
        }
    }

    private void revoke(Context ctx) throws ActionRefusedException {
        String reason = JsonBody.of(ctx, JsonBody.REASON).reason();
        JoinTokenRecord token =
                EnrollmentOperations.joinToken(Viewer.of(ctx), ctx.pathParam("name"), ctx.pathParam("id"));
        actions.perform(ctx, EnrollmentOperations.revokeJoinToken(token), reason);
        ctx.status(HttpStatus.NO_CONTENT);
    }

    private static List<JoinTokenRecord> tokens(Context ctx) {
        return Viewer.of(ctx)
                .facade()
                .enrollment()
                .joinTokens(ManagedNamespaceApi.requested(ctx).name());
    }

    record Tokens(List<Token> joinTokens) {}

    record Created(String token, @JsonUnwrapped Token stored) {
        /** Omits the secret, so that it cannot end up in a log. */
        @Override
        public String toString() {
            return "Created[" + stored.id() + "]";
        }
    }

    record Token(
            String id,
            String state,
            @Nullable String identity,
            @Nullable String nodeIds,
            boolean ephemeral,
            String description,
            int uses,
            int maxUses,
            @Nullable String lastEnrolled,
            String createdBy,
            Instant createdAt,
            Instant expiresAt,
            @Nullable Revocation revocation) {

        static Token of(JoinTokenRecord token, Instant now) {
            return new Token(
                    token.id(),
                    token.state(now).label(),
                    Objects.toString(token.options().identity(), null),
                    Objects.toString(token.options().nodeIds(), null),
                    token.options().ephemeral(),
                    token.options().description(),
                    token.uses(),
                    token.options().maxUses(),
                    Objects.toString(token.lastEnrolled(), null),
                    token.createdBy(),
                    token.createdAt(),
                    token.expiresAt(),
                    token.revocation());
        }
    }
}
