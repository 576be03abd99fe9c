package io.rollcall.server.admin.account;

import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.store.records.RecordStore.Change;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Checks tokens against the current state of their owners. Never blocks. Thread-safe. */
public final class TokenOwners {
    private final Accounts accounts;
    private final String oidcVersion;
    private final UnaryOperator<RoleBindings> withoutDeletedTeams;

    /** @param oidcVersion a hash of the OIDC settings, or empty if OIDC is not configured */
    public TokenOwners(Accounts accounts, String oidcVersion, UnaryOperator<RoleBindings> withoutDeletedTeams) {
        this.accounts = accounts;
        this.oidcVersion = oidcVersion;
        this.withoutDeletedTeams = withoutDeletedTeams;
    }

    /**
     * Returns a stored token with its current roles. Returns empty if the token no longer works, because its owner was
     * removed or the owner's {@link TokenOwner#version} has changed.
     */
    Optional<ApiToken> current(ApiToken stored) {
        TokenOwner owner = stored.owner();
        Optional<RoleBindings> own = Optional.of(withoutDeletedTeams.apply(stored.access()));
        Optional<RoleBindings> access = switch (owner.type()) {
            case GATEWAY -> own;
            case TEAM -> own.filter(roles -> roles.teams().containsKey(owner.version()));
            case OIDC_USER -> own.filter(_ -> owner.version().equals(oidcVersion));
            case ACCOUNT -> account(owner).map(Account::access).map(withoutDeletedTeams);
        };
        return access.map(stored::withAccess);
    }

    /**
     * Returns the conditions that make a write fail if the owner's account has changed since this call. The list is
     * empty if the owner is not an account.
     */
    List<Change> conditions(TokenOwner owner) {
        return owner.type() == TokenOwner.Type.ACCOUNT
                ? List.of(accounts.hasVersion(
                        owner.name(), account(owner).map(Account::version).orElse("")))
                : List.of();
    }

    private Optional<Account> account(TokenOwner owner) {
        return accounts.find(owner.name())
                .filter(account -> TokenOwner.of(account).equals(owner));
    }
}
