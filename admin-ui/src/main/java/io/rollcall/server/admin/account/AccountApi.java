package io.rollcall.server.admin.account;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HttpStatus;
import io.rollcall.admin.AccountTypes;
import io.rollcall.admin.AccountTypes.Access;
import io.rollcall.admin.AccountTypes.AccountList;
import io.rollcall.admin.AccountTypes.ApiTokenList;
import io.rollcall.admin.AccountTypes.NewAccess;
import io.rollcall.admin.AccountTypes.NewAccount;
import io.rollcall.admin.AccountTypes.NewApiToken;
import io.rollcall.admin.AccountTypes.NewRole;
import io.rollcall.admin.AccountTypes.OidcUserList;
import io.rollcall.admin.AccountTypes.RemainingCredentials;
import io.rollcall.admin.AccountTypes.RevokedToken;
import io.rollcall.admin.AccountTypes.Secret;
import io.rollcall.admin.AccountTypes.SignOut;
import io.rollcall.admin.AccountTypes.TokenRevocation;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.text.ActionWarnings;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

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

    public void register(RoutesConfig routes) {
        routes.get(ACCOUNTS, forManagers(this::listAccounts));
        routes.post(ACCOUNTS, forManagers(this::addAccount));
        routes.put(ACCOUNTS + "/{user}/access", forManagers(this::changeAccess));
        routes.post(ACCOUNTS + "/{user}/password", forManagers(this::resetPassword));
        routes.delete(ACCOUNTS + "/{user}", forManagers(this::removeAccount));
        routes.get(
                "/api/v1/oidc-users", forManagers(ctx -> ctx.json(new OidcUserList(oidcUsers.list(Viewer.of(ctx))))));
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
        ctx.json(new AccountList(Lists.transform(
                accountOperations.list(ctx),
                account -> new AccountTypes.Account(
                        account.name(), json(account.access()), account.hasOneTimePassword()))));
    }

    private void addAccount(Context ctx) {
        NewAccount request = JsonBody.of(ctx, NewAccount.class);
        String name = request.user().toLowerCase(Locale.ROOT);
        RoleBindings access = access(ctx, request.access());
        Secret issued = JsonBody.validated("user", () -> accountOperations.add(ctx, name, access));
        ctx.status(HttpStatus.CREATED).json(issued);
    }

    private void changeAccess(Context ctx) {
        RoleBindings access = access(ctx, JsonBody.of(ctx, NewAccess.class));
        ctx.json(new RemainingCredentials(accountOperations.changeAccess(ctx, account(ctx), access)));
    }

    private void resetPassword(Context ctx) {
        JsonBody.requireEmpty(ctx);
        Account account = account(ctx);
        Secret password = accountOperations.resetPassword(ctx, account);
        ctx.json(new AccountTypes.PasswordReset(
                password, new RemainingCredentials(accountOperations.leftBy(ctx, account, RoleBindings.NONE))));
    }

    private void signOut(Context ctx) {
        ctx.json(new RemainingCredentials(
                oidcUsers.signOut(ctx, JsonBody.of(ctx, SignOut.class).user())));
    }

    private void removeAccount(Context ctx) {
        JsonBody.requireEmpty(ctx);
        ctx.json(new RemainingCredentials(accountOperations.remove(ctx, account(ctx))));
    }

    private void listTokens(Context ctx) {
        ctx.json(new ApiTokenList(Lists.transform(tokenOperations.list(ctx), AccountApi::json)));
    }

    private void createToken(Context ctx) throws ChangeRefusedException {
        NewApiToken request = JsonBody.of(ctx, NewApiToken.class);
        String name = request.name().toLowerCase(Locale.ROOT);
        RoleBindings access = access(ctx, request.access());
        Duration lifetime = JsonBody.parsed("lifetime", request.lifetime(), TokenOperations::parseLifetime)
                .orElse(TokenOperations.DEFAULT_LIFETIME);
        JsonBody.validated("name", () -> TokenOperations.requireValidName(name));
        Optional<Secret> issued = request.renews() != null
                ? tokenOperations.renew(ctx, name, access, lifetime, request.renews())
                : Optional.of(tokenOperations.create(ctx, name, access, lifetime));
        issued.ifPresentOrElse(
                token -> ctx.status(HttpStatus.CREATED).json(token), () -> ctx.status(HttpStatus.NO_CONTENT));
    }

    private void revokeToken(Context ctx) throws ChangeRefusedException {
        TokenRevocation request = JsonBody.of(ctx, TokenRevocation.class);
        ApiTokens.Listed found = revoker.find(ctx, Strings.nullToEmpty(request.owner()), ctx.pathParam("token"));
        if (request.id() != null && !request.id().equals(found.token().id())) {
            throw new ChangeRefusedException("conflict", "another token has this name now");
        }
        TokenRevoker.Outcome outcome = request.dryRun()
                ? revoker.preview(Viewer.of(ctx), found.token(), request.keepCredentials())
                : revoker.revoke(ctx, found, request.keepCredentials());
        List<String> warnings =
                found.token().access().canManageAccounts() ? List.of(ActionWarnings.OF_A_CENTRAL_TOKEN) : List.of();
        ctx.json(new RevokedToken(
                outcome.id(), outcome.revoked(), outcome.remaining(), warnings, outcome.signedOutUser()));
    }

    private Account account(Context ctx) {
        return accountOperations.existing(ctx.pathParam("user"));
    }

    private static RoleBindings access(Context ctx, NewAccess request) {
        AdminFacade gateway = Viewer.of(ctx).facade();
        return request.additionalRoles().stream()
                .map(additional -> oneRole(gateway, additional, "additional_roles."))
                .reduce(oneRole(gateway, request.first(), ""), RoleBindings::union);
    }

    /**
     * Parses one role and its scope. Granting a role in all namespaces requires an explicit flag. If an empty list of
     * namespaces meant "all", a script that sends such a list by mistake would grant access to everything.
     *
     * @param path the start of the fields' names in an error message
     */
    private static RoleBindings oneRole(AdminFacade gateway, NewRole request, String path) {
        Role role = Role.withLabel(request.role())
                .orElseThrow(() ->
                        JsonBody.invalid(path + "role", "unknown role (expected: viewer, operator or administrator)"));
        if (request.allNamespaces()
                != (request.namespaces().isEmpty() && request.teams().isEmpty())) {
            throw JsonBody.invalid(
                    path + "namespaces", "either list at least one namespace or team, or set all_namespaces to true");
        }
        return request.allNamespaces()
                ? RoleBindings.everywhere(role)
                : JsonBody.validated(path + "namespaces", () -> RoleBindings.in(request.namespaces(), role))
                        .union(JsonBody.validated(path + "teams", () -> gateway.teamRoles(request.teams(), role)));
    }

    private static AccountTypes.ApiToken json(ApiTokens.Listed listed) {
        ApiToken token = listed.token();
        return new AccountTypes.ApiToken(
                token.name(),
                token.owner().isGateway() ? null : token.owner().name(),
                json(token.access()),
                token.createdBy().name(),
                token.createdAt(),
                token.end(),
                listed.lastUse().orElse(null));
    }

    private static Access json(RoleBindings access) {
        Role globalRole = access.everywhere();
        SortedMap<String, String> teams = new TreeMap<>();
        access.teams().forEach((_, team) -> teams.put(team.name(), team.role().label()));
        return new Access(
                globalRole == null ? null : globalRole.label(),
                teams,
                new TreeMap<>(Maps.transformValues(access.namespaces(), Role::label)));
    }
}
