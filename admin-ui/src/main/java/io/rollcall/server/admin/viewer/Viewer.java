package io.rollcall.server.admin.viewer;

import io.javalin.http.ConflictResponse;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.http.NotFoundResponse;
import io.javalin.http.ServiceUnavailableResponse;
import io.rollcall.server.admin.view.NamespaceDetail;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The authenticated caller: a signed-in user, or a program with an API token. Page handlers read the gateway's state
 * through {@link #facade}, which exposes only the data that this viewer may see.
 *
 * <pre>
 *   routes.get("/namespaces/{name}", ctx -&gt; show(Viewer.of(ctx).facade().namespace(ctx.pathParam("name"))));
 * </pre>
 *
 * @param administrator the identity under which the viewer's changes are written
 * @param facade the view of the gateway that is restricted to this viewer's access
 * @param isValid returns whether the session or API token is still valid; the viewer's event streams are closed once
 *     this supplier returns false
 */
public record Viewer(Administrator administrator, AdminFacade facade, BooleanSupplier isValid) {
    private static final String ATTRIBUTE = "rollcall.viewer";

    /**
     * Returns the authenticated user or API client that sent this request.
     *
     * @throws NullPointerException if the request has no viewer, as on paths that do not require sign-in
     */
    public static Viewer of(Context ctx) {
        return Objects.requireNonNull(
                ctx.attribute(ATTRIBUTE), "no authenticated user or API client is attached to this request");
    }

    /** Returns whether the request is authenticated, and is from an administrator of all namespaces. */
    public static boolean isGlobalAdministrator(Context ctx) {
        return ctx.attribute(ATTRIBUTE) instanceof Viewer viewer
                && viewer.access().allows(Role.ADMINISTRATOR, NamespaceName.GATEWAY);
    }

    /** Like {@link #of}, but returns empty if the request has no viewer. */
    public static Optional<Viewer> find(Context ctx) {
        return Optional.ofNullable(ctx.attribute(ATTRIBUTE));
    }

    /** Returns the user or API client that requests a change. */
    public static Actor actor(Context ctx) {
        return new Actor(of(ctx).administrator(), ctx.req().getRemoteAddr());
    }

    /** Returns the name that is recorded in the audit log. */
    public String name() {
        return administrator.name();
    }

    /**
     * Returns the user's roles, with each team role expanded to the team's current namespaces (see
     * {@link AdminFacade#access}). Use the result for permission checks. Never store it, because another tenant may
     * later reuse one of the namespace names.
     */
    public RoleBindings access() {
        return facade.access();
    }

    /** See {@link AdminFacade#refreshed}. */
    public Viewer refreshed() {
        return new Viewer(administrator, facade.refreshed(), isValid);
    }

    /** Returns a namespace and its nodes, or else responds with {@link #notServed}. */
    public NamespaceDetail namespace(String namespace) {
        return facade.namespace(namespace).orElseThrow(() -> notServed(namespace));
    }

    /** Like {@link #namespace}, but omits the nodes. */
    public NamespaceSummary summary(String namespace) {
        return facade.summary(namespace).orElseThrow(() -> notServed(namespace));
    }

    /** Like {@link #namespace}, but responds with 409 if the namespace has an external CA. */
    public ManagedNamespace managedNamespace(String namespace) {
        return facade.managed(namespace)
                .orElseThrow(() -> new ConflictResponse(
                        summary(namespace).name() + " is not a managed namespace. Its own CA issues its credentials."));
    }

    /** Like {@link #namespace}, but returns the stored record. */
    public NamespaceRecord record(String namespace) {
        return facade.record(namespace).orElseThrow(() -> notServed(namespace));
    }

    /** Returns status 503 if a namespace is damaged, or 404 if it does not exist or this viewer may not see it. */
    public HttpResponseException notServed(String namespace) {
        if (facade.isDamaged(namespace)) {
            return new ServiceUnavailableResponse("The health of " + namespace + " is unknown, because its stored data"
                    + " is damaged. Keep its nodes running. The gateway's alarm namespace_damaged has the next step.");
        }
        return new NotFoundResponse("Namespace not found. It does not exist, or you have no role in it.");
    }

    /** Attaches this viewer to the request. */
    public void attachTo(Context ctx) {
        ctx.attribute(ATTRIBUTE, this);
    }
}
