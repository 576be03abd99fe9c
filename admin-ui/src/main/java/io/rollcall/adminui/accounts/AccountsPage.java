package io.rollcall.adminui.accounts;

import io.javalin.config.RoutesConfig;
import io.javalin.http.ConflictResponse;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.javalin.http.NotFoundResponse;
import io.rollcall.adminui.AccountChange;
import io.rollcall.adminui.page.ApiEquivalent;
import io.rollcall.adminui.page.AuditedActions;
import io.rollcall.adminui.page.AuditedActions.Action;
import io.rollcall.adminui.page.FormVersion;
import io.rollcall.adminui.page.PageUser;
import io.rollcall.adminui.page.Pages;
import io.rollcall.adminui.page.Parameters;
import io.rollcall.adminui.viewer.Access;
import io.rollcall.adminui.viewer.Viewer;
import io.rollcall.records.ConsoleStore.Change;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /accounts}, the page for managing the console's accounts. It requires the administrator role in all
 * namespaces.
 *
 * <p>A user who administers only some namespaces cannot open the page, because even a "name already exists" error would
 * reveal another tenant's users.
 */
public final class AccountsPage {

    private static final String PATH = "/accounts";
    private static final String ACCOUNT_PATH = PATH + "/{user}";

    private final Accounts accounts;
    private final Pages pages;
    private final AuditedActions actions;
    private final Clock clock;

    public AccountsPage(Accounts accounts, Pages pages, AuditedActions actions, Clock clock) {
        this.accounts = accounts;
        this.pages = pages;
        this.actions = actions;
        this.clock = clock;
    }

    public void register(RoutesConfig routes) {
        routes.before(PATH, actions::requireAccountManager);
        routes.before(PATH + "/*", actions::requireAccountManager);
        routes.get(PATH, ctx -> showList(ctx, null, "", AccessFields.DEFAULTS, ""));
        routes.post(PATH, this::add);
        routes.get(ACCOUNT_PATH, ctx -> {
            Account account = requestedAccount(ctx);
            showAccount(ctx, account, AccessFields.of(account.access()), "");
        });
        routes.post(ACCOUNT_PATH + "/access", this::changeAccess);
        routes.post(ACCOUNT_PATH + "/password", this::resetPassword);
        routes.post(ACCOUNT_PATH + "/remove", this::remove);
    }

    private void add(Context ctx) {
        String name = Parameters.formValue(ctx, "user").toLowerCase(Locale.ROOT);
        AccessFields fields = AccessFields.from(ctx);
        try {
            requireAvailableName(name);
            Access access = fields.toAccess();
            issuePassword(
                    ctx, AccountChange.ADD_ACCOUNT, name, access, () -> accounts.add(name, access, conditions(ctx)));
        } catch (IllegalArgumentException e) {
            ctx.status(HttpStatus.UNPROCESSABLE_CONTENT);
            showList(ctx, null, name, fields, String.valueOf(e.getMessage()));
        }
    }

    private void requireAvailableName(String name) {
        if (!Accounts.isValidName(name)) {
            throw new IllegalArgumentException(
                    "A user name must have 1 to 64 characters (letters, digits and . _ @ + -)"
                            + " and start with a letter or digit.");
        }
        if (accounts.find(name).isPresent()) {
            throw new IllegalArgumentException("An account named " + name + " already exists.");
        }
    }

    private void issuePassword(
            Context ctx, AccountChange change, String name, Access access, Action<String, RuntimeException> issue) {
        String details = name + ": " + access.describe();
        String password = actions.execute(ctx, change.action(details), issue);
        showList(ctx, new IssuedSecret(name, password), "", AccessFields.DEFAULTS, "");
    }

    private void changeAccess(Context ctx) {
        Account account = editedAccount(ctx);
        AccessFields fields = AccessFields.from(ctx);
        try {
            Access access = fields.toAccess();
            if (!access.canManageAccounts()) {
                requireAnotherManager(account);
            }
            String details = account.name() + ": " + access.describe() + " (was "
                    + account.access().describe() + ")";
            actions.execute(ctx, AccountChange.CHANGE_ACCOUNT.action(details), () -> {
                accounts.setAccess(account, access, conditions(ctx));
                return access;
            });
            ctx.redirect(PATH, HttpStatus.SEE_OTHER);
        } catch (IllegalArgumentException e) {
            ctx.status(HttpStatus.UNPROCESSABLE_CONTENT);
            showAccount(ctx, account, fields, String.valueOf(e.getMessage()));
        }
    }

    private void resetPassword(Context ctx) {
        Account account = editedAccount(ctx);
        issuePassword(
                ctx,
                AccountChange.RESET_PASSWORD,
                account.name(),
                account.access(),
                () -> accounts.resetPassword(account, conditions(ctx)));
    }

    private void remove(Context ctx) {
        Account account = editedAccount(ctx);
        requireAnotherManager(account);
        actions.execute(ctx, AccountChange.REMOVE_ACCOUNT.action(account.name()), () -> {
            accounts.remove(account, conditions(ctx));
            return account;
        });
        ctx.redirect(PATH, HttpStatus.SEE_OTHER);
    }

    private void requireAnotherManager(Account account) {
        if (accounts.isLastManager(account)) {
            throw new ConflictResponse("The last account that can manage accounts is " + account.name()
                    + ". Make another account an administrator of all namespaces first.");
        }
    }

    private static List<Change> conditions(Context ctx) {
        return Viewer.actor(ctx).conditions();
    }

    private Account editedAccount(Context ctx) {
        Account account = requestedAccount(ctx);
        FormVersion.requireCurrent(ctx, account.editVersion());
        return account;
    }

    private Account requestedAccount(Context ctx) {
        return accounts.find(ctx.pathParam("user"))
                .orElseThrow(
                        () -> new NotFoundResponse("There is no account with this name. It may have been removed."));
    }

    private void showList(
            Context ctx, @Nullable IssuedSecret issued, String name, AccessFields access, String refusal) {
        PageUser user = PageUser.of(ctx).orElseThrow();
        pages.renderStatic(
                ctx,
                "Accounts",
                new ApiEquivalent("/api/v1/accounts"),
                "accounts.jte",
                new AccountsModel(
                        user.user(), user.csrf(), accounts.all(), clock.instant(), issued, name, access, refusal));
    }

    private void showAccount(Context ctx, Account account, AccessFields access, String refusal) {
        boolean isLastManager = accounts.isLastManager(account);
        String csrf = PageUser.of(ctx).orElseThrow().csrf();
        pages.renderStatic(
                ctx,
                account.name(),
                "account-edit.jte",
                new AccountModel(csrf, account, isLastManager, access, refusal));
    }
}
