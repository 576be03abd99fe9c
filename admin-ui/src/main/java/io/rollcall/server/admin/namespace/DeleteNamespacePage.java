package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ActionForm;
import io.rollcall.server.admin.web.ActionPage;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.text.ActionWarnings;
import java.util.Optional;
import java.util.stream.Stream;

/** Serves {@code /namespaces/{name}/delete}, on which an administrator confirms a deletion by typing the name. */
public record DeleteNamespacePage(ActionPage page) {
    private static final String PATH = "/namespaces/{name}/delete";

    public void register(RoutesConfig routes) {
        routes.get(
                PATH,
                ctx -> page.show(
                        ctx, form(ctx), NamespaceOperations.delete(Viewer.of(ctx), ctx.pathParam("name"), false)));
        routes.post(PATH, ctx -> {
            ActionForm form = form(ctx);
            String name = ctx.pathParam("name");
            boolean force = "yes".equals(ctx.formParam("confirmed"));
            Operation<Boolean> operation = NamespaceOperations.delete(Viewer.of(ctx), name, force);
            page.actions().requireRole(ctx, operation);
            if (Parameters.formValue(ctx, "confirm").equals(name)) {
                page.execute(ctx, form, operation);
            } else {
                page.refuse(ctx, form, "Nothing was changed: type the name " + name + " to confirm the deletion.");
            }
        });
    }

    private static ActionForm form(Context ctx) {
        Viewer viewer = Viewer.of(ctx);
        String name = NamespaceOperations.servedOrStoredNamespace(viewer, ctx.pathParam("name"));
        Optional<String> warning =
                new NamespaceFacade(viewer.facade()).diskWarnings(name).ofDeletion();
        boolean needsForce =
                new NamespaceFacade(viewer.facade()).deletionObstacle(name).isPresent();
        return new ActionForm(
                        "Delete the namespace " + name + "?",
                        Stream.concat(warning.stream(), ActionWarnings.OF_DELETING_A_NAMESPACE.stream())
                                .toList(),
                        "Delete namespace",
                        "/namespaces")
                .withFields(new ActionForm.Field("confirm", "Namespace name", "", "Type " + name + " to confirm."))
                .withConfirmation(needsForce ? "Delete despite the members with disks" : "");
    }
}
