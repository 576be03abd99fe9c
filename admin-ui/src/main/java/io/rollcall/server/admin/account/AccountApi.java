package io.rollcall.server.admin.account;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.admin.web.json.JsonObject;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.text.ActionWarnings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves the routes that manage accounts, OIDC users and API tokens. A secret appears
 * only in the response that creates it. These endpoints require the administrator role in
 * all namespaces.
 */
public record AccountApi(
        AccountOperations accountOperations,
        OidcUsers oidcUsers,
        TokenOperations tokenOperations,
        TokenRevoker revoker,
        AuditedActions actions) {

    private static final String ACCOUNTS = "/api/v1/accounts";
    private static final String TOKENS = "/api/v1/api-tokens";
    private static final String ROLE = "role";
    private static final String NAMESPACES = "namespaces";
    private static final String ALL_NAMESPACES = "all_namespaces";
    private static final String TEAMS = "teams";
    private static final String ADDITIONAL_ROLES = "additional_roles";

    public void register(RoutesConfig routes) {
        routes.get(ACCOUNTS, forManagers(this::listAccounts));
        routes.post(ACCOUNTS, forManagers(this::addAccount));
        routes.put(ACCOUNTS + "/{user}/access", forManagers(this::changeAccess));
        routes.post(ACCOUNTS + "/{user}/password", forManagers(this::resetPassword));
        routes.delete(ACCOUNTS + "/{user}", forManagers(this::removeAccount));
        routes.get(
                "/api/v1/oidc-users",
                forManagers(ctx -> ctx.json(Map.of("oidc_users", oidcUsers.list(Viewer.of(ctx))))));
        routes.post("/api/v1/oidc-users/sign-out", forManagers(this::signOut));
        routes.get(TOKENS, forManagers(this::listTokens));
        routes.post(TOKENS, forManagers(this::createToken));
        routes.post(TOKENS + "/{token}/revoke", forManagers(this::revokeToken));
    }

    private Handler forManagers(Handler handler) {
        return ctx -> {
            actions.requireAccountManager(ctx);
            handler.handle(ctx);
        };
    }

    private void listAccounts(Context ctx) {
        ctx.json(Map.of(
                "accounts", accountOperations.list(ctx).stream().map(User::of).toList()));
    }

    private void addAccount(Context ctx) {
        JsonBody body = JsonBody.of(ctx, "user", ROLE, TEAMS, NAMESPACES, ALL_NAMESPACES, ADDITIONAL_ROLES);
        String name = body.requiredText("user").toLowerCase(Locale.ROOT);
        RoleBindings access = access(ctx, body);
        IssuedSecret issued = body.validated("user", () -> accountOperations.add(ctx, name, access));
        ctx.status(HttpStatus.CREATED).json(issued);
    }

    private void changeAccess(Context ctx) {
        RoleBindings access = access(ctx, JsonBody.of(ctx, ROLE, TEAMS, NAMESPACES, ALL_NAMESPACES, ADDITIONAL_ROLES));
        ctx.json(Map.of("credentials", accountOperations.changeAccess(ctx, account(ctx), access)));
    }

    private void resetPassword(Context ctx) {
        JsonBody.requireEmpty(ctx);
        Account account = account(ctx);
        IssuedSecret password = accountOperations.resetPassword(ctx, account);
        ctx.json(new JsonObject()
                .put("name", password.name())
                .put("secret", password.secret())
                .put("credentials", accountOperations.leftBy(ctx, account, RoleBindings.NONE)));
    }

    private void signOut(Context ctx) {
        ctx.json(Map.of(
                "credentials", oidcUsers.signOut(ctx, JsonBody.of(ctx, "user").requiredText("user"))));
    }

    private void removeAccount(Context ctx) {
        JsonBody.requireEmpty(ctx);
        ctx.json(Map.of("credentials", accountOperations.remove(ctx, account(ctx))));
    }

    private void listTokens(Context ctx) {
        ctx.json(Map.of(
                "api_tokens", tokenOperations.list(ctx).stream().map(Token::of).toList()));
    }

    private void createToken(Context ctx) throws ChangeRefusedException {
        JsonBody body = JsonBody.of(
                ctx, "name", ROLE, TEAMS, NAMESPACES, ALL_NAMESPACES, ADDITIONAL_ROLES, "lifetime", "renews");
        String name = body.requiredText("name").toLowerCase(Locale.ROOT);
        RoleBindings access = access(ctx, body);
        Duration lifetime =
                body.parsed("lifetime", TokenOperations::parseLifetime).orElse(TokenOperations.DEFAULT_LIFETIME);
        body.validated("name", () -> TokenOperations.requireValidName(name));
        Optional<String> held = body.text("renews");
        Optional<IssuedSecret> issued = held.isPresent()
                ? tokenOperations.renew(ctx, name, access, lifetime, held.get())
                : Optional.of(tokenOperations.create(ctx, name, access, lifetime));
        issued.ifPresentOrElse(
                token -> ctx.status(HttpStatus.CREATED).json(token), () -> ctx.status(HttpStatus.NO_CONTENT));
    }

    private void revokeToken(Context ctx) throws ChangeRefusedException {
        JsonBody body = JsonBody.of(ctx, "owner", "id", "keep_credentials", "dry_run");
        ApiTokens.Listed found = revoker.find(ctx, body.text("owner").orElse(""), ctx.pathParam("token"));
        if (body.text("id").filter(id -> !id.equals(found.token().id())).isPresent()) {
            throw new ChangeRefusedException("conflict", "another token has this name now");
        }
        boolean keeps = body.flag("keep_credentials");
        TokenRevoker.Outcome outcome = body.flag("dry_run")
                ? revoker.preview(Viewer.of(ctx), found.token(), keeps)
                : revoker.revoke(ctx, found, keeps);
        ctx.json(new JsonObject()
                .put("id", outcome.id())
                .put("revoked", outcome.revoked())
                .put("remaining", outcome.remaining())
                .put(
                        "warnings",
                        found.token().access().canManageAccounts()
                                ? List.of(ActionWarnings.OF_A_CENTRAL_TOKEN)
                                : List.of()));
    }

    private Account account(Context ctx) {
        return accountOperations.existing(ctx.pathParam("user"));
    }

    private static RoleBindings access(Context ctx, JsonBody body) {
        AdminFacade gateway = Viewer.of(ctx).facade();
        return body.objects(ADDITIONAL_ROLES, ROLE, TEAMS, NAMESPACES, ALL_NAMESPACES).stream()
                .map(additional -> oneRole(gateway, additional))
                .reduce(oneRole(gateway, body), RoleBindings::union);
    }

    /**
     * Parses one role and its scope. Granting a role in all namespaces requires an explicit flag. If an empty list of
     * namespaces meant "all", a script that sends such a list by mistake would grant access to everything.
     */
    private static RoleBindings oneRole(AdminFacade gateway, JsonBody body) {
        Role role = Role.withLabel(body.requiredText(ROLE))
                .orElseThrow(() -> body.invalid(ROLE, "unknown role (expected: viewer, operator or administrator)"));
        List<String> namespaces = body.texts(NAMESPACES);
        List<String> teams = body.texts(TEAMS);
        if (body.flag(ALL_NAMESPACES) != (namespaces.isEmpty() && teams.isEmpty())) {
            throw body.invalid(
                    NAMESPACES, "either list at least one namespace or team, or set " + ALL_NAMESPACES + " to true");
        }
        return body.flag(ALL_NAMESPACES)
                ? RoleBindings.everywhere(role)
                : body.validated(NAMESPACES, () -> RoleBindings.in(namespaces, role))
                        .union(body.validated(TEAMS, () -> gateway.teamRoles(teams, role)));
    }

    /** @param mustChangePassword whether the user still has to replace a one-time password */
    record User(String user, Roles access, boolean mustChangePassword) {
        static User of(Account account) {
            return new User(account.name(), Roles.of(account.access()), account.hasOneTimePassword());
        }
    }

    /**
     * An API token in a response.
     *
     * @param owner the user or team that owns the token, or null if the token belongs to the gateway itself
     */
    record Token(
            String name,
            @Nullable String owner,
            Roles access,
            String createdBy,
            Instant createdAt,
            Instant expiresAt,
            @Nullable Instant lastUsedAt) {
        static Token of(ApiTokens.Listed listed) {
            ApiToken token = listed.token();
            return new Token(
                    token.name(),
                    token.owner().isGateway() ? null : token.owner().name(),
                    Roles.of(token.access()),
                    token.createdBy().name(),
                    token.createdAt(),
                    token.end(),
                    listed.lastUse().orElse(null));
        }
    }

    /**
     * @param globalRole the role in all namespaces, or null if there is none
     * @param teams the roles in teams, by team name
     * @param namespaces the roles in individual namespaces, by namespace name
     */
    record Roles(@Nullable String globalRole, SortedMap<String, String> teams, SortedMap<String, String> namespaces) {
        static Roles of(RoleBindings access) {
            Role globalRole = access.everywhere();
            SortedMap<String, String> namespaces = new TreeMap<>();
            access.namespaces().forEach((name, role) -> namespaces.put(name, role.label()));
            SortedMap<String, String> teams = new TreeMap<>();
            access.teams()
                    .forEach((id, team) -> teams.put(team.name(), team.role().label()));
            return new Roles(globalRole == null ? null : globalRole.label(), teams, namespaces);
        }
    }
}
