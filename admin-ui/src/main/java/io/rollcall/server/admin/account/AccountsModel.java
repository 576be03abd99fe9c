package io.rollcall.server.admin.account;

import io.rollcall.admin.AccountTypes.OidcUser;
import io.rollcall.admin.AccountTypes.Secret;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The view model of the page that lists all accounts.
 *
 * @param user the name of the signed-in user
 * @param csrf the session's CSRF token
 * @param issued the one-time password that this request generated, or null if there is none
 * @param name the user name entered in the form for a new account
 * @param access the role and namespaces entered in the form for a new account
 * @param refusal the reason why the account was not added, or empty if there is no error
 */
public record AccountsModel(
        String user,
        String csrf,
        List<Account> accounts,
        List<OidcUser> oidcUsers,
        Instant now,
        @Nullable Secret issued,
        String name,
        AccessFields access,
        AccessFields.Choices choices,
        String refusal) {

    /** Returns whether the form for a new account is open, as after a refusal, or when a team's page has led to it. */
    public boolean isFormOpen() {
        return !refusal.isEmpty() || !access.equals(AccessFields.DEFAULTS);
    }
}
