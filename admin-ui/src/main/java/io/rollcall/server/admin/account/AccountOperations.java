package io.rollcall.server.admin.account;

import static com.google.common.base.Preconditions.checkArgument;

import io.javalin.http.ConflictResponse;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.rollcall.admin.AccountTypes.RemainingCredential;
import io.rollcall.admin.AccountTypes.Secret;
import io.rollcall.admin.ApiHeaders;
import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.tenant.change.Administrator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates, audits and applies changes to accounts. Both the console's pages and the API use this class.
 *
 * <p>This class does not check that the user may manage accounts, so a route must call
 * {@link AuditedActions#requireAccountManager} before any method here. Otherwise, even a "name already exists" error
 * would reveal another tenant's users.
 */
public record AccountOperations(Accounts accounts, Creations creations, AuditedActions actions) {

    private static final Logger log = LoggerFactory.getLogger(AccountOperations.class);

    /** Returns all accounts for display, without their roles in deleted teams. */
    public List<Account> list(Context ctx) {
        AdminFacade gateway = Viewer.of(ctx).facade();
        return accounts.all().stream()
                .map(account -> account.withAccess(gateway.withoutDeletedTeams(account.access())))
                .toList();
    }

    /** Returns an account. Responds with 404 if it does not exist. */
    public Account existing(String name) {
        return accounts.find(name)
                .orElseThrow(
                        () -> new NotFoundResponse("There is no account with this name. It may have been removed."));
    }

    /**
     * Creates an account with a one-time password.
     *
     * @throws IllegalArgumentException if the name is invalid or taken; the message is meant for the user
     */
    public Secret add(Context ctx, String name, RoleBindings access) {
        actions.requireMayGrantAccess(ctx);
        if (!Accounts.isValidName(name)) {
            throw new IllegalArgumentException(
                    "A user name must have 1 to 64 characters (letters, digits and . _ @ + -)"
                            + " and start with a letter or digit.");
        }
        checkArgument(accounts.find(name).isEmpty(), "An account named %s already exists.", name);
        UserAction action = AccountChange.ADD_ACCOUNT.action(name + ": " + access.describe());
        return new Secret(name, actions.execute(ctx, action, () -> accounts.add(name, access, by(ctx))));
    }

    /**
     * Replaces the account's roles, and returns {@linkplain Creations#leftBy what the user may still hold}.
     */
    public List<RemainingCredential> changeAccess(Context ctx, Account account, RoleBindings access) {
        actions.requireMayGrantAccess(ctx);
        // Saving the same roles would only end the user's sessions.
        if (access.equals(account.access())
                && Viewer.of(ctx).facade().catchUp()
                && accounts.find(account.name()).equals(Optional.of(account))) {
            ctx.header(ApiHeaders.UNCHANGED, "true");
            return List.of();
        }
        if (!access.canManageAccounts()) {
            requireAnotherManager(account);
        }
        String details = account.name() + ": " + access.describe() + " (was "
                + account.access().describe() + ")";
        actions.execute(ctx, AccountChange.CHANGE_ACCOUNT.action(details), () -> {
            accounts.setAccess(account, access, by(ctx).creator(), by(ctx).conditions());
            return access;
        });
        return leftBy(ctx, account, access);
    }

    /** Gives the account a new one-time password. */
    public Secret resetPassword(Context ctx, Account account) {
        actions.requireMayGrantAccess(ctx);
        UserAction action = AccountChange.RESET_PASSWORD.action(
                account.name() + ": " + account.access().describe());
        return new Secret(account.name(), actions.execute(ctx, action, () -> accounts.resetPassword(account, by(ctx))));
    }

    /** Removes the account, and returns {@linkplain Creations#leftBy what the user may still hold}. */
    public List<RemainingCredential> remove(Context ctx, Account account) {
        requireAnotherManager(account);
        actions.execute(ctx, AccountChange.REMOVE_ACCOUNT.action(account.name()), () -> {
            accounts.remove(account, by(ctx).conditions());
            return account;
        });
        return leftBy(ctx, account, RoleBindings.NONE);
    }

    /** Lists what remains after a change, including what the user has just created at another gateway. */
    List<RemainingCredential> leftBy(Context ctx, Account account, RoleBindings remaining) {
        Viewer viewer = Viewer.of(ctx);
        if (!viewer.facade().catchUp()) {
            // The change has been made, and its reply may carry a password, so the request must not fail.
            log.warn("The list of what {} has created may lack the latest changes of other gateways", account.name());
        }
        return creations.leftBy(viewer, account, remaining);
    }

    private void requireAnotherManager(Account account) {
        if (accounts.isLastManager(account)) {
            throw new ConflictResponse("The last account that can manage accounts is " + account.name()
                    + ". Make another account an administrator of all namespaces first.");
        }
    }

    private static Administrator by(Context ctx) {
        return Viewer.of(ctx).administrator();
    }
}
