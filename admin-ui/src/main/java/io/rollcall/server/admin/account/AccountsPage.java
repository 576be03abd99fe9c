package io.rollcall.server.admin.account;

import static com.google.common.base.Preconditions.checkArgument;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.admin.AccountTypes.RemainingCredential;
import io.rollcall.admin.AccountTypes.Secret;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.FormEdit;
import io.rollcall.server.admin.web.FormVersion;
import io.rollcall.server.admin.web.PageUser;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Parameters;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /accounts}, the page for managing the console's accounts. It requires the administrator role in all
 * namespaces.
 *
 * <p>A user who administers only some namespaces cannot open the page, because even a "name already exists" error would
 * reveal another tenant's users.
 */
public record AccountsPage(AccountOperations operations, OidcUsers oidcUsers, Pages pages, Clock clock) {

    private static final String PATH = "/accounts";
    private static final String ACCOUNT_PATH = PATH + "/{user}";

    /**
     * The view model of the page that an administrator sees after reducing a user's access. The page
     * lists the credentials that the account's user may still hold.
     */
    public record Reduced(
            String title,
            String user,
            List<RemainingCredential> credentials,
            @Nullable Secret password) {}

    /** The view model of the page that asks before an account is removed, or its password is reset. */
    public record Confirmation(Account account, String question, String consequence, String button, String csrf) {}

    public void register(RoutesConfig routes) {
        routes.before(PATH, operations.actions()::requireAccountManager);
        routes.before(PATH + "/*", operations.actions()::requireAccountManager);
        routes.get(PATH, ctx -> {
            String team = new Parameters(ctx).text("team");
            RoleBindings suggested =
                    Viewer.of(ctx).facade().teamRole(team, Role.VIEWER).orElse(RoleBindings.NONE);
            showList(ctx, null, "", AccessFields.of(suggested), "");
        });
        routes.post(PATH, this::add);
        routes.get(ACCOUNT_PATH, ctx -> {
            Account account = requestedAccount(ctx);
            RoleBindings access = Viewer.of(ctx).facade().withoutDeletedTeams(account.access());
            showAccount(ctx, account, AccessFields.of(access), FormEdit.shown(storedRoles(ctx, account)), "");
        });
        routes.post(ACCOUNT_PATH + "/access", this::changeAccess);
        routes.get(
                ACCOUNT_PATH + "/password",
                ctx -> confirm(
                        ctx,
                        "Reset the password of ",
                        "The current password, all sessions and all personal tokens stop working. The next page shows a one-time password.",
                        "Reset password"));
        routes.get(
                ACCOUNT_PATH + "/remove",
                ctx -> confirm(
                        ctx,
                        "Remove the account ",
                        "The password, all sessions and all personal tokens stop working. This cannot be undone.",
                        "Remove account"));
        routes.post(ACCOUNT_PATH + "/password", this::resetPassword);
        routes.post(ACCOUNT_PATH + "/remove", this::remove);
    }

    private void confirm(Context ctx, String action, String consequence, String button) {
        Account account = requestedAccount(ctx);
        String csrf = PageUser.of(ctx).orElseThrow().csrf();
        Confirmation model = new Confirmation(account, action + account.name() + "?", consequence, button, csrf);
        pages.renderStatic(ctx, button, "users", "account-confirm.jte", model);
    }

    private void add(Context ctx) {
        String name = Parameters.formValue(ctx, "user").toLowerCase(Locale.ROOT);
        AccessFields fields = AccessFields.from(ctx);
        try {
            showIssued(
                    ctx,
                    operations.add(ctx, name, fields.toAccess(Viewer.of(ctx).facade())));
        } catch (IllegalArgumentException e) {
            showList(ctx.status(HttpStatus.UNPROCESSABLE_CONTENT), null, name, fields, String.valueOf(e.getMessage()));
        }
    }

    private void showIssued(Context ctx, Secret password) {
        showList(ctx, password, "", AccessFields.DEFAULTS, "");
    }

    private void changeAccess(Context ctx) {
        Account account = requestedAccount(ctx);
        AccessFields fields = AccessFields.from(ctx);
        AdminFacade gateway = Viewer.of(ctx).facade();
        Map<String, String> stored = storedRoles(ctx, account);
        try {
            FormEdit edit = FormEdit.ofSelection(ctx, stored, AccessFields.byScope(fields.toAccess(gateway)));
            RoleBindings access = AccessFields.fromScopes(edit.appliedTo(stored), gateway);
            if (edit.conflict().isPresent()) {
                showAccount(
                        ctx.status(HttpStatus.CONFLICT),
                        account,
                        AccessFields.of(access),
                        FormEdit.shown(stored),
                        edit.conflict().get());
                return;
            }
            checkArgument(
                    !access.equals(RoleBindings.NONE),
                    "No role would remain, because someone else has removed the others.");
            showReduced(ctx, "Changed the roles of ", account, operations.changeAccess(ctx, account, access));
        } catch (IllegalArgumentException e) {
            // The fields are shown as they were submitted, so they still differ from the earlier values.
            String shown = FormEdit.submittedShown(ctx).orElseGet(() -> FormEdit.shown(stored));
            showAccount(
                    ctx.status(HttpStatus.UNPROCESSABLE_CONTENT),
                    account,
                    fields,
                    shown,
                    String.valueOf(e.getMessage()));
        }
    }

    private static Map<String, String> storedRoles(Context ctx, Account account) {
        return AccessFields.byScope(Viewer.of(ctx).facade().withoutDeletedTeams(account.access()));
    }

    private void resetPassword(Context ctx) {
        Account account = editedAccount(ctx);
        Secret password = operations.resetPassword(ctx, account);
        Reduced model = new Reduced(
                "Reset the password of " + account.name(),
                account.name(),
                operations.leftBy(ctx, account, RoleBindings.NONE),
                password);
        pages.renderStatic(ctx, model.title(), "users", "account-reduced.jte", model);
    }

    private void remove(Context ctx) {
        Account account = editedAccount(ctx);
        showReduced(ctx, "Removed ", account, operations.remove(ctx, account));
    }

    private void showReduced(Context ctx, String outcome, Account account, List<RemainingCredential> credentials) {
        if (credentials.isEmpty()) {
            ctx.redirect(PATH, HttpStatus.SEE_OTHER);
        } else {
            Reduced model = new Reduced(outcome + account.name(), account.name(), credentials, null);
            pages.renderStatic(ctx, model.title(), "users", "account-reduced.jte", model);
        }
    }

    private Account editedAccount(Context ctx) {
        Account account = requestedAccount(ctx);
        FormVersion.requireCurrent(ctx, account.editVersion());
        return account;
    }

    private Account requestedAccount(Context ctx) {
        return operations.existing(ctx.pathParam("user"));
    }

    private void showList(Context ctx, @Nullable Secret issued, String name, AccessFields access, String refusal) {
        PageUser user = PageUser.of(ctx).orElseThrow();
        pages.renderStatic(
                ctx,
                "Accounts",
                "users",
                new ApiEquivalent("/api/v1/accounts"),
                "accounts.jte",
                new AccountsModel(
                        user.user(),
                        user.csrf(),
                        operations.list(ctx),
                        oidcUsers.list(Viewer.of(ctx)),
                        clock.instant(),
                        issued,
                        name,
                        access,
                        AccessFields.Choices.of(Viewer.of(ctx).facade()),
                        refusal));
    }

    private void showAccount(Context ctx, Account account, AccessFields access, String shown, String refusal) {
        boolean isLastManager = operations.accounts().isLastManager(account);
        String csrf = PageUser.of(ctx).orElseThrow().csrf();
        List<RemainingCredential> issued = operations.creations().leftBy(Viewer.of(ctx), account, RoleBindings.NONE);
        pages.renderStatic(
                ctx,
                account.name(),
                "users",
                "account-edit.jte",
                new AccountModel(
                        csrf,
                        account,
                        isLastManager,
                        issued,
                        access,
                        AccessFields.Choices.of(Viewer.of(ctx).facade()),
                        shown,
                        refusal));
    }
}
