package io.rollcall.server.admin.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.ConsoleReports.CertificateView;
import io.rollcall.server.admin.ConsoleReports.ConnectionView;
import io.rollcall.server.admin.ConsoleReports.Heartbeats;
import io.rollcall.server.admin.ConsoleReports.NodeReport;
import io.rollcall.server.admin.ConsoleReports.TokenView;
import io.rollcall.server.admin.nodes.NodePage;
import io.rollcall.server.admin.viewer.Viewer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves {@code /api/v1/namespaces/{name}/nodes/{id}}, the JSON equivalent of a node's page. */
public final class NodeApi {
    public void register(RoutesConfig routes) {
        routes.get("/api/v1/namespaces/{name}/nodes/{id}", ctx -> {
            String namespace = ctx.pathParam("name");
            ctx.json(Viewer.of(ctx)
                    .backend()
                    .reports()
                    .node(namespace, NodePage.id(ctx))
                    .map(report -> Node.of(namespace, report))
                    .orElseThrow(NodePage::noSuchNode));
        });
    }

    record Connection(
            String from,
            CertificateView certificate,
            @Nullable TokenView token) {
        static Connection of(ConnectionView connection) {
            return new Connection(
                    connection.address(),
                    connection.certificate(),
                    connection.token().orElse(null));
        }
    }

    /**
     * @param incarnation the unsigned number that identifies this run of the node's process, or 0 if the client did not
     *     send one. The number is encoded as a string because JavaScript numbers cannot hold 64-bit integers.
     */
    record Node(
            String namespace,
            @JsonUnwrapped NodeJson node,
            Instant statusSince,
            long epoch,
            String incarnation,
            List<Connection> connections,
            Heartbeats heartbeats) {
        static Node of(String namespace, NodeReport report) {
            return new Node(
                    namespace,
                    NodeJson.of(report.node()),
                    report.stateSince(),
                    report.epoch(),
                    report.incarnationText(),
                    report.connections().stream().map(Connection::of).toList(),
                    report.heartbeats());
        }
    }
}
