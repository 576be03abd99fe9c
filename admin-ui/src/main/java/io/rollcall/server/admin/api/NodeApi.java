package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.access.auth.ConnectionInfo;
import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.expiry.LikelyCause;
import io.rollcall.server.admin.nodes.NodePage;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.view.NodeReadiness;
import io.rollcall.server.admin.view.NodeReport;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.viewer.Viewer;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Serves {@code /api/v1/namespaces/{name}/nodes/{id}}, the JSON equivalent of a node's page. */
public final class NodeApi {
    public void register(RoutesConfig routes) {
        routes.get("/api/v1/namespaces/{name}/nodes/{id}", ctx -> {
            String namespace = ctx.pathParam("name");
            ctx.json(Viewer.of(ctx)
                    .facade()
                    .reports()
                    .node(namespace, NodePage.id(ctx))
                    .map(report -> json(namespace, report))
                    .orElseThrow(NodePage::noSuchNode));
        });
    }

    /** Returns the fields of a node, with the names of the proto message {@code NodeInfo}. */
    static Map<String, @Nullable Object> json(NodeView node) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("node_id", node.id());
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
        return json;
    }

    private static Map<String, @Nullable Object> json(String namespace, NodeReport report) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("namespace", namespace);
        json.putAll(json(report.node()));
        json.put("status_since", report.node().entry().statusSince());
        json.put("epoch", report.node().entry().epoch());
        json.put("incarnation", report.incarnationText()); // JavaScript numbers cannot hold 64-bit integers.
        json.put(
                "connections", report.connections().stream().map(Connection::of).toList());
        json.put("heartbeats", report.heartbeats());
        return json;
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
