package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.access.auth.ConnectionInfo;
import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.expiry.LikelyCause;
import io.rollcall.server.admin.actions.NodeAction;
import io.rollcall.server.admin.actions.NodeActions;
import io.rollcall.server.admin.nodes.NodePage;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.view.IdentityRow;
import io.rollcall.server.admin.view.NodeReadiness;
import io.rollcall.server.admin.view.NodeReport;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.Revocation;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Serves the JSON equivalent of a node's page, and the routes that remove and revoke nodes. */
public record NodeApi(NodeActions actions) {

    public void register(RoutesConfig routes) {
        routes.get("/api/v1/namespaces/{name}/nodes/{id}", ctx -> {
            String namespace = ctx.pathParam("name");
            AdminFacade facade = Viewer.of(ctx).facade();
            int id = NodePage.id(ctx);
            Map<String, @Nullable Object> json =
                    json(facade.row(namespace, IdentityName.node(id)).orElseThrow(NodePage::noSuchNode));
            json.put("namespace", namespace);
            facade.reports().node(namespace, id).ifPresent(report -> addDetails(json, report));
            ctx.json(json);
        });
        for (NodeAction action : NodeAction.values()) {
            routes.post("/api/v1" + action.route(), ctx -> {
                JsonBody body = JsonBody.of(ctx, "nodes", JsonBody.REASON);
                String reason = body.reason();
                List<NodeRow> rows = NodeActions.find(ctx, body.texts("nodes"));
                ctx.json(Map.of("nodes", actions.perform(ctx, action, rows, reason)));
            });
        }
    }

    static Map<String, @Nullable Object> json(NodeRow row) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("identity", row.identity().toString());
        json.put("name", row.name().orElse(null));
        row.identity().nodeId().ifPresent(id -> json.put("node_id", id));
        json.put("status", row.status());
        row.registration().ifPresent(node -> addRegistration(json, node));
        json.put("enrollment", row.enrollment().map(Enrolled::of).orElse(null));
        json.put("certificate_expires_at", row.certificateExpiry().orElse(null));
        return json;
    }

    /** Adds the fields of a node, with the names of the proto message {@code NodeInfo}. */
    private static void addRegistration(Map<String, @Nullable Object> json, NodeView node) {
        json.put("ip_address", node.details().host());
        json.put("port", node.details().port());
        json.put("capabilities", node.details().capabilities());
        json.put("status", node.state().wireName());
        json.put("last_seen", node.lastSeen());
        json.put("join_timestamp", node.entry().joinedAt());
        json.put("metadata", new TreeMap<>(node.details().metadata()));
        json.put("leader", node.leader());
        json.put("bootstrap_node", node.bootstrapNode());
        json.put("heartbeat_age", node.heartbeatAge().toMillis() / 1_000.0);
        json.put("revision", node.entry().revision());
        json.put("leader_claim", node.claim().orElse(null));
        json.put("likely_cause", node.likelyCause().map(LikelyCause::code).orElse(null));
        json.put("ready", node.readiness().ready());
        json.put("joining", node.readiness().joining());
        json.put("leader_ineligible", !node.readiness().leaderEligible());
        json.put("waiting", node.readiness().waiting().map(Waiting::of).orElse(null));
    }

    private static void addDetails(Map<String, @Nullable Object> json, NodeReport report) {
        addRegistration(json, report.node());
        json.put("status_since", report.node().entry().statusSince());
        json.put("epoch", report.node().entry().epoch());
        json.put("incarnation", report.incarnationText()); // JavaScript numbers cannot hold 64-bit integers.
        json.put(
                "connections", report.connections().stream().map(Connection::of).toList());
        json.put("heartbeats", report.heartbeats());
    }

    record Enrolled(
            String state,
            boolean ephemeral,
            String keyFingerprint,
            @Nullable String joinTokenId,
            @Nullable String pod,
            Instant enrolledAt,
            Instant renewedAt,
            int caGeneration,
            boolean outdated,
            @Nullable Revocation revocation) {

        static Enrolled of(IdentityRow row) {
            EnrolledIdentity identity = row.identity();
            EnrolledIdentity.Pod pod = identity.pod();
            return new Enrolled(
                    row.state().label(),
                    identity.ephemeral(),
                    identity.key(),
                    identity.joinToken(),
                    pod == null ? null : pod.name(),
                    identity.enrolledAt(),
                    identity.renewedAt(),
                    identity.authority(),
                    row.isOutdated(),
                    identity.revocation());
        }
    }

    record Waiting(String reason, String summary, String advice) {
        static Waiting of(NodeReadiness.Wait wait) {
            return new Waiting(Parameters.enumValue(wait.reason()), wait.label(), wait.advice());
        }
    }

    record Connection(
            String from, Certificate certificate, @Nullable Token token) {
        static Connection of(ConnectionInfo connection) {
            CertificateInfo certificate = connection.certificate();
            return new Connection(
                    connection.address(),
                    new Certificate(
                            connection.spiffeId(),
                            certificate.subject(),
                            certificate.issuer(),
                            certificate.serial(),
                            certificate.fingerprint(),
                            certificate.notBefore(),
                            certificate.notAfter()),
                    connection
                            .token()
                            .map(token -> new Token(token.id(), token.validUntil()))
                            .orElse(null));
        }
    }

    record Certificate(
            String spiffeId,
            String subject,
            String issuer,
            String serial,
            String fingerprint,
            Instant validFrom,
            Instant expiresAt) {}

    record Token(String id, Instant expiresAt) {}
}
