package io.rollcall.adminui.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.adminui.accounts.Account;
import io.rollcall.adminui.accounts.Accounts;
import io.rollcall.adminui.accounts.ApiToken;
import io.rollcall.adminui.accounts.ApiTokens;
import io.rollcall.adminui.page.AuditedActions;
import io.rollcall.adminui.viewer.Role;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /api/v1/accounts} and {@code /api/v1/tokens}, which list accounts and API tokens without their secrets.
 * Like the corresponding pages, these endpoints require the administrator role in all namespaces.
 */
public final class AccountApi {
    private final Accounts accounts;
    private final ApiTokens tokens;
    private final AuditedActions actions;

    public AccountApi(Accounts accounts, ApiTokens tokens, AuditedActions actions) {
        this.accounts = accounts;
        this.tokens = tokens;
        this.actions = actions;
    }

    public void register(RoutesConfig routes) {
        routes.get("/api/v1/accounts", ctx -> {
            actions.requireAccountManager(ctx);
            ctx.json(new Users(accounts.all().stream().map(User::of).toList()));
        });
        routes.get("/api/v1/tokens", ctx -> {
            actions.requireAccountManager(ctx);
            ctx.json(new Tokens(tokens.all().stream().map(Token::of).toList()));
        });
    }

    record Users(List<User> accounts) {}

    record Tokens(List<Token> tokens) {}

    /** @param mustChangePassword whether the user still has to replace a one-time password */
    record User(String user, Access access, boolean mustChangePassword) {
        static User of(Account account) {
            return new User(account.name(), Access.of(account.access()), account.hasOneTimePassword());
        }
    }

    record Token(String name, Access access, String createdBy, Instant createdAt, Instant expiresAt) {
        static Token of(ApiToken token) {
            return new Token(
                    token.name(), Access.of(token.access()), token.createdBy(), token.createdAt(), token.end());
        }
    }

    /**
     * @param globalRole the role in all namespaces, or null if there is none
     * @param namespaces the roles in individual namespaces, by namespace name
     */
    record Access(@Nullable String globalRole, SortedMap<String, String> namespaces) {
        static Access of(io.rollcall.adminui.viewer.Access access) {
            Role globalRole = access.everywhere();
            SortedMap<String, String> namespaces = new TreeMap<>();
            access.namespaces().forEach((name, role) -> namespaces.put(name, role.label()));
            return new Access(globalRole == null ? null : globalRole.label(), namespaces);
        }
    }
}
