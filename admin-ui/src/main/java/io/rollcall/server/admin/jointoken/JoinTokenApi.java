package io.rollcall.server.admin.jointoken;

import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.jointoken.JoinTokenFacade.CreatedToken;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.admin.web.json.JsonLists;
import io.rollcall.server.admin.web.json.JsonObject;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;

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
        String namespace =
                Viewer.of(ctx).managedNamespace(ctx.pathParam("name")).name();
        List<JoinTokenRecord> tokens = Viewer.of(ctx).facade().joinTokens().all(namespace);
        Instant now = clock.instant();
        JsonLists.respond(
                ctx, Map.of("join_tokens", List.of()), tokens, token -> json(token, now), TOKEN_BYTES * tokens.size());
    }

    private void create(Context ctx) throws ChangeRefusedException {
        JoinTokenOptions options =
                options(JsonBody.of(ctx, "identity", "node_ids", "max_uses", "lifetime", "ephemeral", "description"));
        String namespace =
                Viewer.of(ctx).managedNamespace(ctx.pathParam("name")).name();
        CreatedToken created = actions.perform(ctx, JoinTokenOperations.create(namespace, options), "");
        ctx.status(HttpStatus.CREATED)
                .json(json(created.stored(), clock.instant())
                        .put("token", created.token().format()));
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
                    body.parsed("lifetime", JoinTokenOptions::parseLifetime).orElse(defaults.lifetime()),
                    body.flag("ephemeral"),
                    body.text("description").orElse(""));
        } catch (IllegalArgumentException e) {
            throw new BadRequestResponse(String.valueOf(e.getMessage())); // The message names the options.
        }
    }

    private void revoke(Context ctx) throws ChangeRefusedException {
        String reason = JsonBody.of(ctx, JsonBody.REASON).reason();
        JoinTokenRecord token =
                JoinTokenOperations.requested(Viewer.of(ctx), ctx.pathParam("name"), ctx.pathParam("id"));
        actions.perform(ctx, JoinTokenOperations.revoke(token), reason);
        ctx.status(HttpStatus.NO_CONTENT);
    }

    private static JsonObject json(JoinTokenRecord token, Instant now) {
        return new JsonObject()
                .put("id", token.id())
                .put("state", token.state(now).label())
                .put("identity", Objects.toString(token.options().identity(), null))
                .put("node_ids", Objects.toString(token.options().nodeIds(), null))
                .put("ephemeral", token.options().ephemeral())
                .put("description", token.options().description())
                .put("uses", token.uses())
                .put("max_uses", token.options().maxUses())
                .put("last_enrolled", Objects.toString(token.lastEnrolled(), null))
                .put("created_by", token.createdBy().name())
                .put("created_at", token.createdAt())
                .put("expires_at", token.expiresAt())
                .put("revocation", token.revocation());
    }
}
