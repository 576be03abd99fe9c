package io.rollcall.server.admin.node;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.access.auth.ConnectionInfo;
import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.expiry.LikelyCause;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.IdentityRow;
import io.rollcall.server.admin.view.NodeReport;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ActionForm;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.admin.web.json.JsonObject;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.TreeMap;

/** Serves the JSON equivalent of a node's page, and the routes that evict, revoke and remove nodes. */
public record NodeApi(NodeActions actions) {

    public void register(RoutesConfig routes) {
        routes.get("/api/v1/namespaces/{name}/nodes/{id}", ctx -> {
            String namespace = ctx.pathParam("name");
            AdminFacade facade = Viewer.of(ctx).facade();
            int id = NodePage.id(ctx);
            JsonObject json =
                    json(facade.nodes().row(namespace, IdentityName.node(id)).orElseThrow(NodePage::noSuchNode));
            json.put("namespace", namespace);
            facade.nodes().report(namespace, id).ifPresent(report -> addDetails(json, report));
            ctx.json(json);
        });
        routes.get("/api/v1/namespaces/{name}/nodes/{id}/joining", NodeApi::joining);
        for (NodeAction action : NodeAction.values()) {
            routes.post("/api/v1" + action.route(), ctx -> change(ctx, action));
        }
    }

    private void change(Context ctx, NodeAction action) throws ChangeRefusedException {
        JsonBody body = JsonBody.of(ctx, "nodes", JsonBody.REASON, "dry_run", "version");
        String reason = body.reason();
        List<NodeRow> rows = NodeActions.find(ctx, body.texts("nodes"));
        actions.requireRole(ctx, action, rows);
        ActionForm preview = actions.preview(ctx, action, rows);
        if (!body.text("version").orElse(preview.version()).equals(preview.version())) {
            throw new ChangeRefusedException("conflict", "a node has changed in the meantime; check it, and try again");
        }
        ctx.json(new JsonObject()
                .put("nodes", body.flag("dry_run") ? List.of() : actions.perform(ctx, action, rows, reason))
                .put("question", preview.question())
                .put("consequences", preview.consequences())
                .put("version", preview.version()));
    }

    public static JsonObject json(NodeRow row) {
        JsonObject json = new JsonObject();
        json.put("identity", row.identity().toString());
        json.put("name", row.name());
        row.identity().nodeId().ifPresent(id -> json.put("node_id", id));
        json.put("state", row.state());
        json.put("reason", row.health().map(node -> node.reason().code()).orElse(""));
        json.put("message", row.health().map(NodeHealth::message).orElse(""));
        json.put("since", row.notReady().map(NodeHealth::since));
        row.health().ifPresent(node -> json.put("address", node.address()));
        row.registration().ifPresent(node -> addRegistration(json, node));
        json.put("enrollment", row.enrollment().map(NodeApi::enrollment));
        json.put("certificate_expires_at", row.certificateExpiry());
        return json;
    }

    /**
     * Adds the fields of a node's registration to {@code json}. The {@code rollcall} command can also read a node from
     * the gateway's gRPC port. It then builds the same fields itself, so keep its code and this method in sync.
     */
    private static void addRegistration(JsonObject json, NodeView node) {
        json.put("host", node.details().host());
        json.put("port", node.details().port());
        json.put("source_address", node.details().sourceAddress());
        json.put("capabilities", node.details().capabilities());
        json.put("last_seen", rounded(node.lastSeen()));
        json.put("joined_at", rounded(node.entry().joinedAt()));
        json.put("epoch", node.entry().epoch());
        json.put("run", node.details().run());
        json.put("metadata", new TreeMap<>(node.details().metadata()));
        json.put("client_version", node.details().clientVersion());
        json.put("leader", node.leader());
        json.put("bootstrap_node", node.bootstrapNode());
        json.put("leader_claim", node.claim());
        json.put("likely_cause", node.likelyCause().map(LikelyCause::code));
        json.put("leader_eligible", node.isLeaderEligible());
    }

    /**
     * Rounds a time to milliseconds. The {@code rollcall} command rounds in the same way when it reads a node over gRPC
     * instead of from this API, so it shows the same time in both cases.
     */
    private static Instant rounded(Instant time) {
        return time.plusNanos(500_000).truncatedTo(ChronoUnit.MILLIS);
    }

    private static void addDetails(JsonObject json, NodeReport report) {
        addRegistration(json, report.node());
        json.put("heartbeat_age", report.node().heartbeatAge());
        json.put("revision", report.node().entry().revision());
        json.put("incarnation", report.incarnationText()); // JavaScript numbers cannot hold 64-bit integers.
        json.put(
                "connections",
                report.connections().stream().map(NodeApi::connection).toList());
    }

    private static JsonObject enrollment(IdentityRow row) {
        EnrolledIdentity identity = row.identity();
        EnrolledIdentity.Pod pod = identity.pod();
        return new JsonObject()
                .put("state", row.state().label())
                .put("ephemeral", identity.ephemeral())
                .put("key_fingerprint", identity.key())
                .put("join_token_id", identity.joinToken())
                .put("pod", pod == null ? null : pod.name())
                .put("enrolled_at", identity.enrolledAt())
                .put("renewed_at", identity.renewedAt())
                .put("ca_generation", identity.authority())
                .put("outdated", row.isOutdated())
                .put("revocation", identity.revocation());
    }

    private static JsonObject connection(ConnectionInfo connection) {
        CertificateInfo certificate = connection.certificate();
        JsonObject presented = new JsonObject()
                .put("spiffe_id", connection.spiffeId())
                .put("subject", certificate.subject())
                .put("issuer", certificate.issuer())
                .put("serial", certificate.serial())
                .put("fingerprint", certificate.fingerprint())
                .put("valid_from", certificate.notBefore())
                .put("expires_at", certificate.notAfter());
        return new JsonObject()
                .put("from", connection.address())
                .put("certificate", presented)
                .put("token", connection.token().map(token -> new Token(token.id(), token.validUntil())));
    }

    /**
     * Responds with a checklist of the steps that a starting node goes through, from connecting to sending its first
     * heartbeat, and the state of each step. The node need not be registered yet.
     */
    private static void joining(Context ctx) {
        Viewer viewer = Viewer.of(ctx);
        String namespace = viewer.summary(ctx.pathParam("name")).name();
        Diagnosis diagnosis = viewer.facade().nodes().diagnosis(namespace, NodePage.id(ctx));
        List<JsonObject> steps =
                JoinStep.of(diagnosis).stream().map(NodeApi::step).toList();
        ctx.json(new JsonObject().put("connected", diagnosis.isWorking()).put("steps", steps));
    }

    private static JsonObject step(JoinStep step) {
        return new JsonObject()
                .put("name", step.name())
                .put("state", step.state())
                .put("detail", step.problem().map(Problem::summary).orElse(""))
                .put("remedy", step.problem().map(Problem::remedy).orElse(""))
                .put("refusal", step.problem().flatMap(Problem::refusal));
    }

    record Token(String id, Instant expiresAt) {}
}
