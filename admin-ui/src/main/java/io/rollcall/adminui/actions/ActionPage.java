package io.rollcall.adminui.actions;

import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.adminui.ConsoleActions.ActionRefusedException;
import io.rollcall.adminui.ConsoleActions.Actor;
import io.rollcall.adminui.ConsoleAudit.UserAction;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.page.AuditedActions;
import io.rollcall.adminui.page.FormVersion;
import io.rollcall.adminui.page.PageUser;
import io.rollcall.adminui.page.Pages;
import io.rollcall.adminui.page.Parameters;
import io.rollcall.adminui.viewer.Role;
import io.rollcall.adminui.viewer.Viewer;
import io.rollcall.records.WriteConflictException;
import io.rollcall.text.Printable;
import java.io.IOException;

/**
 * Shows the confirmation form for an action. When the user submits the form, this class records the action and the
 * user's reason in the audit log, and then applies the change. Thread-safe.
 */
public final class ActionPage {
    private static final int MAX_REASON_LENGTH = 200;

    private final Pages pages;
    private final AuditedActions actions;

    public ActionPage(Pages pages, AuditedActions actions) {
        this.pages = pages;
        this.actions = actions;
    }

    /** Applies the change that the user has confirmed. The backend argument enforces that user's permissions. */
    interface Change {
        void apply(ConsoleBackend gateway, Actor actor, String reason) throws IOException, ActionRefusedException;
    }

    void show(Context ctx, ActionForm form) {
        String namespace = ctx.pathParamMap().get("name");
        boolean concernsNamespace = !ctx.path().startsWith("/gateways/");
        String section = concernsNamespace ? "security" : "gateways";
        String active = namespace == null ? section : "ns:" + namespace;
        String csrf = PageUser.of(ctx).orElseThrow().csrf();
        pages.renderStatic(ctx, form.button(), active, "action.jte", new ActionModel(form, csrf, concernsNamespace));
    }

    /**
     * Handles a submitted form: checks the user's role and reason, writes the action and the reason to the audit log,
     * and applies the change.
     *
     * @param scope the namespace in which the user needs the role, or {@link ConsoleBackend#GATEWAY} for all namespaces
     */
    void execute(Context ctx, ActionForm form, UserAction action, Role role, String scope, Change change) {
        Viewer viewer = Viewer.of(ctx);
        String namespace = visibleNamespace(viewer, action.namespace());
        actions.requireRole(ctx, new UserAction(action.name(), namespace, action.details()), role, scope);
        String reason = Parameters.formValue(ctx, "reason");
        if (reason.isEmpty() || reason.length() > MAX_REASON_LENGTH) {
            refuse(ctx, form, "Enter a reason of 1 to " + MAX_REASON_LENGTH + " characters for the audit log.");
            return;
        }
        if (!reason.codePoints().allMatch(ActionPage::isAllowedInReason)) {
            refuse(ctx, form, "Remove the control characters and invisible characters from the reason.");
            return;
        }
        if (FormVersion.isStale(ctx, form.version())) {
            ctx.status(HttpStatus.CONFLICT);
            show(ctx, form.withRefusal(reason, WriteConflictException.MESSAGE));
            return;
        }
        Actor actor = PageUser.actor(ctx);
        UserAction recorded = new UserAction(action.name(), namespace, action.node(), action.details() + ": " + reason);
        try {
            ctx.redirect(
                    actions.execute(ctx, recorded, () -> {
                        change.apply(viewer.backend(), actor, reason);
                        return form.returnPath();
                    }),
                    HttpStatus.SEE_OTHER);
        } catch (ActionRefusedException e) {
            ctx.status(HttpStatus.CONFLICT);
            show(ctx, form.withRefusal(reason, String.valueOf(e.getMessage())));
        }
    }

    /**
     * Returns the namespace to record in an action's audit event, or an empty string if the user has no access to that
     * namespace. This prevents users from adding events to other tenants' audit logs.
     */
    private static String visibleNamespace(Viewer viewer, String namespace) {
        return viewer.backend().summary(namespace).isPresent() ? namespace : "";
    }

    /** Shows the form again with a validation error. */
    void refuse(Context ctx, ActionForm form, String message) {
        ctx.status(HttpStatus.UNPROCESSABLE_CONTENT);
        show(ctx, form.withRefusal(Parameters.formValue(ctx, "reason"), message));
    }

    /** The zero-width joiner and non-joiner are allowed, because Persian and Indic scripts need them. */
    private static boolean isAllowedInReason(int codePoint) {
        return Printable.isPrintable(codePoint) || codePoint == 0x200C || codePoint == 0x200D;
    }
}
