package io.rollcall.server.admin.jointoken;

import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.admin.JoinTokenTypes.CreatedJoinToken;
import io.rollcall.admin.JoinTokenTypes.JoinToken;
import io.rollcall.admin.JoinTokenTypes.JoinTokenList;
import io.rollcall.admin.JoinTokenTypes.NewJoinToken;
import io.rollcall.admin.Request;
import io.rollcall.server.admin.jointoken.JoinTokenFacade.CreatedToken;
import io.rollcall.server.admin.node.NodeJson;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.admin.web.json.JsonLists;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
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
        List<JoinTokenRecord> tokens = new JoinTokenFacade(Viewer.of(ctx).facade()).all(namespace);
        Instant now = clock.instant();
        JsonLists.respond(
                ctx, new JoinTokenList(List.of()), tokens, token -> json(token, now), TOKEN_BYTES * tokens.size());
    }

    private void create(Context ctx) throws ChangeRefusedException {
        JoinTokenOptions options = options(JsonBody.of(ctx, NewJoinToken.class));
        String namespace =
                Viewer.of(ctx).managedNamespace(ctx.pathParam("name")).name();
        CreatedToken created = actions.perform(ctx, JoinTokenOperations.create(namespace, options), "");
        ctx.status(HttpStatus.CREATED)
                .json(new CreatedJoinToken(
                        json(created.stored(), clock.instant()), created.token().format()));
    }

    private static JoinTokenOptions options(NewJoinToken request) {
        JoinTokenOptions defaults = JoinTokenOptions.DEFAULT;
        IdentityName identity = JsonBody.parsed("identity", request.identity(), IdentityName::parse)
                .orElse(null);
        try {
            return new JoinTokenOptions(
                    identity,
                    JsonBody.parsed("node_ids", request.nodeIds(), NodeIdRange::parse)
                            .orElse(identity == null ? defaults.nodeIds() : null),
                    Objects.requireNonNullElse(request.maxUses(), defaults.maxUses()),
                    JsonBody.parsed("lifetime", request.lifetime(), JoinTokenOptions::parseLifetime)
                            .orElse(defaults.lifetime()),
                    request.ephemeral(),
                    Objects.requireNonNullElse(request.description(), ""));
        } catch (IllegalArgumentException e) {
            throw new BadRequestResponse(String.valueOf(e.getMessage())); // The message names the options.
        }
    }

    private void revoke(Context ctx) throws ChangeRefusedException {
        String reason = JsonBody.reason(JsonBody.of(ctx, Request.Reason.class).reason());
        JoinTokenRecord token =
                JoinTokenOperations.requested(Viewer.of(ctx), ctx.pathParam("name"), ctx.pathParam("id"));
        actions.perform(ctx, JoinTokenOperations.revoke(token), reason);
        ctx.status(HttpStatus.NO_CONTENT);
    }

    private static JoinToken json(JoinTokenRecord token, Instant now) {
        JoinTokenOptions options = token.options();
        return new JoinToken(
                token.id(),
                token.state(now).label(),
                Objects.toString(options.identity(), null),
                Objects.toString(options.nodeIds(), null),
                options.ephemeral(),
                options.description(),
                token.uses(),
                options.maxUses(),
                Objects.toString(token.lastEnrolled(), null),
                token.createdBy().name(),
                token.createdAt(),
                token.expiresAt(),
                NodeJson.revocation(token.revocation()));
    }
}
