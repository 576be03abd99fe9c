package io.rollcall.server.admin.actions;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.page.Operation;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.state.ManagedNamespace;
import java.util.List;
import java.util.Optional;

/** Serves {@code /namespaces/{name}/delete}, on which an administrator confirms a deletion by typing the name. */
public record DeleteNamespacePage(ActionPage page) {
    private static final String PATH = "/namespaces/{name}/delete";

    public void register(RoutesConfig routes) {
        routes.get(PATH, ctx -> page.show(ctx, form(ctx)));
        routes.post(PATH, ctx -> {
            ActionForm form = form(ctx);
            String name = ctx.pathParam("name");
            Operation<Boolean> operation = RegistryOperations.deleteNamespace(name);
            page.requireRole(ctx, operation);
            if (Parameters.formValue(ctx, "confirm").equals(name)) {
                page.execute(ctx, form, operation);
            } else {
                page.refuse(ctx, form, "Nothing was changed: type the name " + name + " to confirm the deletion.");
            }
        });
    }

    private static ActionForm form(Context ctx) {
        Viewer viewer = Viewer.of(ctx);
        String name = RegistryOperations.servedOrStoredNamespace(viewer, ctx.pathParam("name"));
        Optional<ManagedNamespace> managed = viewer.facade().enrollment().namespace(name);
        List<String> consequences = List.of(
                managed.isPresent()
                        ? "All nodes are disconnected. The namespace's CA, join tokens and enrolled identities are deleted, so its credentials stop working."
                        : "The namespace must first be removed from the configuration file.",
                "Its nodes, term, bootstrap state, certificate blocks and settings are deleted. This cannot be undone.",
                "Accounts and API tokens lose their roles in " + name
                        + ", and those users are signed out. OIDC role mappings are part of"
                        + " the configuration: remove them there, or they apply to the next namespace of this name.",
                "The audit records are kept, and only users with a role in all namespaces can see them.");
        return new ActionForm("Delete the namespace " + name + "?", consequences, "Delete namespace", "/namespaces")
                .withFields(new ActionForm.Field("confirm", "Namespace name", "", "Type " + name + " to confirm."))
                .withVersion(managed.map(ManagedNamespace::id).orElse(""));
    }
}
