package io.rollcall.server.admin.web;

import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Shows the confirmation form for an action. When the user submits the form, this class records the action and the
 * user's reason in the audit log, and then applies the change. Thread-safe.
 */
public record ActionPage(Pages pages, AuditedActions actions) {

    /** Shows the form. A user who lacks the role for one of its operations sees the missing role instead. */
    public void show(Context ctx, ActionForm form, Operation<?>... operations) {
        String obstacle = Stream.of(operations)
                .filter(operation -> !operation.isPermittedFor(Viewer.of(ctx).access()))
                .findFirst()
                .map(operation -> "This action requires the " + operation.role().label() + " role in "
                        + (operation.scope().equals(NamespaceName.GATEWAY) ? "all namespaces" : operation.scope())
                        + "." + operation.delegation().hint())
                .orElse("");
        render(ctx, form, "", "", obstacle);
    }

    /** Like {@link #show}, but shows {@code ifDone} instead of the form if the operation would change nothing. */
    public void showUnlessDone(Context ctx, ActionForm form, Operation<?> operation, String ifDone) {
        Viewer viewer = Viewer.of(ctx);
        if (operation.isPermittedFor(viewer.access())
                && operation.shortcut().apply(viewer.facade()).isPresent()) {
            showObstacle(ctx, form, ifDone);
        } else {
            show(ctx, form, operation);
        }
    }

    /** Shows why the user cannot perform the form's action. */
    public void showObstacle(Context ctx, ActionForm form, String obstacle) {
        render(ctx, form, "", "", obstacle);
    }

    private void show(Context ctx, ActionForm form, String reason, String refusal) {
        render(ctx, form, reason, refusal, "");
    }

    private void render(Context ctx, ActionForm form, String reason, String refusal, String obstacle) {
        String namespace = ctx.pathParamMap().get("name");
        boolean concernsNamespace =
                !ctx.path().startsWith("/gateways/") && !ctx.path().startsWith("/teams/");
        String section = concernsNamespace ? "security" : ctx.path().split("/", -1)[1];
        String active = namespace == null ? section : "ns:" + namespace;
        String csrf = PageUser.of(ctx).orElseThrow().csrf();
        pages.renderStatic(
                ctx,
                form.button(),
                active,
                "action.jte",
                new ActionModel(form, csrf, concernsNamespace, reason, refusal, obstacle));
    }

    /**
     * Handles a submitted confirmation form. Performs the operation if the user has the required role and has given a
     * valid reason, and if the state that the form describes has not changed since the form was shown.
     */
    public void execute(Context ctx, ActionForm form, Operation<?> operation) {
        actions.requireRole(ctx, operation);
        submit(ctx, form, reason -> actions.perform(ctx, operation, reason));
    }

    public interface Change {
        void apply(String reason) throws ChangeRefusedException;
    }

    /**
     * Like {@link #execute}, for a change that consists of several operations. The caller must check the user's role,
     * because this method does not.
     */
    public void submit(Context ctx, ActionForm form, Change change) {
        String reason = Parameters.formValue(ctx, "reason");
        Optional<String> problem = Reasons.problem(reason);
        if (problem.isPresent()) {
            refuse(ctx, form, problem.get());
            return;
        }
        if (FormVersion.isStale(ctx, form.version())) {
            show(ctx.status(HttpStatus.CONFLICT), form, reason, WriteConflictException.MESSAGE);
            return;
        }
        try {
            change.apply(reason);
            ctx.redirect(form.returnPath(), HttpStatus.SEE_OTHER);
        } catch (ChangeRefusedException e) {
            show(ctx.status(HttpStatus.CONFLICT), form, reason, String.valueOf(e.getMessage()));
        }
    }

    /** Shows the form again with a validation error. */
    public void refuse(Context ctx, ActionForm form, String message) {
        show(ctx.status(HttpStatus.UNPROCESSABLE_CONTENT), form, Parameters.formValue(ctx, "reason"), message);
    }
}
