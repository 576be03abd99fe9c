package io.rollcall.server.admin.actions;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.page.EnrollmentLinks;
import io.rollcall.server.admin.page.Formats;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.ManagedNamespace;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Serves the pages that rotate a managed namespace's CA, revoke a join token, and revoke or forget an identity. */
public final class EnrollmentPages {
    private static final String ROTATE = "/namespaces/{name}/rotate-ca";
    private static final String REVOKE_TOKEN = "/namespaces/{name}/join-tokens/{id}/revoke";
    private static final String IDENTITY = "/namespaces/{name}/identities/{kind}/{id}";

    private final ActionPage page;
    private final Clock clock;

    public EnrollmentPages(ActionPage page, Clock clock) {
        this.page = page;
        this.clock = clock;
    }

    public void register(RoutesConfig routes) {
        routes.get(ROTATE, ctx -> page.show(ctx, rotateForm(namespace(ctx), clock.instant())));
        routes.post(ROTATE, ctx -> {
            ManagedNamespace namespace = namespace(ctx);
            Instant now = clock.instant();
            page.execute(
                    ctx,
                    rotateForm(namespace, now),
                    namespace.isRotating(now)
                            ? EnrollmentOperations.forceRotation(namespace.name())
                            : EnrollmentOperations.rotateCa(namespace.name(), false));
        });
        routes.get(REVOKE_TOKEN, ctx -> page.show(ctx, revokeForm(token(ctx))));
        routes.post(REVOKE_TOKEN, ctx -> {
            JoinTokenRecord token = token(ctx);
            page.execute(ctx, revokeForm(token), EnrollmentOperations.revokeJoinToken(token));
        });
        routes.get(
                IDENTITY + "/revoke",
                ctx -> page.show(ctx, revokeForm(ctx, EnrollmentOperations.requestedIdentity(ctx))));
        routes.post(IDENTITY + "/revoke", ctx -> {
            EnrolledIdentity identity = EnrollmentOperations.requestedIdentity(ctx);
            page.execute(
                    ctx,
                    revokeForm(ctx, identity),
                    EnrollmentOperations.revokeIdentity(ctx.pathParam("name"), identity.name()));
        });
        routes.get(
                IDENTITY + "/forget",
                ctx -> page.show(ctx, forgetForm(ctx, EnrollmentOperations.requestedIdentity(ctx))));
        routes.post(IDENTITY + "/forget", ctx -> {
            EnrolledIdentity identity = EnrollmentOperations.requestedIdentity(ctx);
            page.execute(
                    ctx,
                    forgetForm(ctx, identity),
                    EnrollmentOperations.forgetIdentity(ctx.pathParam("name"), identity.name()));
        });
    }

    private static ActionForm rotateForm(ManagedNamespace namespace, Instant now) {
        String name = namespace.name();
        ActionForm form = namespace.isRotating(now)
                ? new ActionForm(
                        "Force the next step of the CA rotation of " + name + "?",
                        List.of(
                                namespace.signing(now).equals(namespace.newest())
                                        ? "The old CA is retired, and its certificates stop working."
                                        : "The new CA starts to issue credentials.",
                                "Until an outdated node has renewed, its connections with other nodes may fail."),
                        "Force next step",
                        EnrollmentLinks.page(name))
                : new ActionForm(
                        "Rotate the CA of " + name + "?",
                        List.of(
                                "A new CA is trusted immediately. Running nodes receive it within a minute.",
                                "When every holder of an unexpired certificate has the new CA, it starts to issue credentials.",
                                "When no holder uses the old CA, it is retired, and its key is deleted.",
                                "Nodes keep their sessions and need no action. A rotation cannot be canceled."),
                        "Rotate CA",
                        EnrollmentLinks.page(name));
        return form.withVersion(namespace.caVersion(now) + namespace.id());
    }

    private static ActionForm revokeForm(JoinTokenRecord token) {
        String namespace = token.namespace().name();
        return new ActionForm(
                "Revoke join token " + token.id() + " of " + namespace + "?",
                List.of(
                        "The token can no longer enroll " + token.options().describe() + ". This cannot be undone.",
                        token.uses() == 0
                                ? "The token has not been used."
                                : "The token has enrolled " + Formats.count(token.uses(), "identity", "identities")
                                        + ". Enrolled identities keep their access unless you also revoke them."),
                "Revoke join token",
                EnrollmentLinks.page(namespace));
    }

    private ActionForm revokeForm(Context ctx, EnrolledIdentity identity) {
        List<String> consequences = new ArrayList<>();
        consequences.add(
                "The identity's connections are closed within five seconds on all gateways. Its credentials stop working, and it cannot renew them.");
        if (identity.name().nodeId().isPresent()) {
            consequences.add(
                    "The node is deregistered, and leaves its cluster. Check that the others keep a majority.");
        }
        usableToken(ctx, identity)
                .ifPresent(
                        token -> consequences.add(
                                "Its join token " + token.id()
                                        + " is still usable and is revoked too, because the node could enroll again under another ID. Other"
                                        + " nodes that the token has enrolled keep their access, but new nodes will need a new token."));
        consequences.add(identity.name() + " cannot enroll again until an administrator forgets it.");
        return form(identity, "Revoke", consequences);
    }

    private ActionForm forgetForm(Context ctx, EnrolledIdentity identity) {
        List<String> consequences = new ArrayList<>();
        consequences.add(
                identity.revocation() == null
                        ? "The identity's connections are closed, and its key and credentials stop working. A node is also deregistered."
                        : "The revocation is lifted, but the old key and credentials remain invalid.");
        consequences.add(identity.name() + " becomes free, so a new key can enroll under this name.");
        if (identity.pod() != null) {
            consequences.add("Its pod can enroll again with its service account token.");
        }
        usableToken(ctx, identity)
                .ifPresent(token -> consequences.add("Its join token " + token.id()
                        + " stays usable. To lock out the holder, revoke the identity instead."));
        return form(identity, "Forget", consequences);
    }

    /** The version makes the form fail if another key has enrolled under the name, or if the name has been revoked. */
    private static ActionForm form(EnrolledIdentity identity, String verb, List<String> consequences) {
        String namespace = identity.namespace().name();
        return new ActionForm(
                        verb + " " + identity.name() + " of " + namespace + "?",
                        consequences,
                        verb + " " + identity.name().kind().label(),
                        EnrollmentLinks.page(namespace))
                .withVersion(identity.key() + (identity.revocation() == null ? "" : "-revoked"));
    }

    private Optional<JoinTokenRecord> usableToken(Context ctx, EnrolledIdentity identity) {
        return Viewer.of(ctx)
                .facade()
                .enrollment()
                .joinTokens(identity.namespace().name())
                .stream()
                .filter(token -> token.id().equals(identity.joinToken()))
                .filter(token -> token.state(clock.instant()) == JoinTokenRecord.State.USABLE)
                .findFirst();
    }

    private static ManagedNamespace namespace(Context ctx) {
        return Viewer.of(ctx).managedNamespace(ctx.pathParam("name"));
    }

    private static JoinTokenRecord token(Context ctx) {
        return EnrollmentOperations.joinToken(Viewer.of(ctx), ctx.pathParam("name"), ctx.pathParam("id"));
    }
}
