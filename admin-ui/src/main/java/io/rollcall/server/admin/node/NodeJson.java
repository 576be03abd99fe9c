package io.rollcall.server.admin.node;

import io.rollcall.admin.NodeTypes;
import io.rollcall.admin.NodeTypes.Certificate;
import io.rollcall.admin.NodeTypes.Connection;
import io.rollcall.admin.NodeTypes.Node;
import io.rollcall.admin.NodeTypes.NodeDetails;
import io.rollcall.admin.NodeTypes.NodeEnrollment;
import io.rollcall.admin.NodeTypes.NodeToken;
import io.rollcall.admin.NodeTypes.Registration;
import io.rollcall.admin.NodeTypes.Session;
import io.rollcall.server.access.auth.ConnectionInfo;
import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.expiry.LikelyCause;
import io.rollcall.server.admin.view.IdentityRow;
import io.rollcall.server.admin.view.NodeReport;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.text.Durations;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts nodes to the API's records. */
public final class NodeJson {
    private NodeJson() {}

    public static Node of(NodeRow row) {
        return of(row, row.registration());
    }

    private static Node of(NodeRow row, Optional<NodeView> registration) {
        OptionalInt id = row.identity().nodeId();
        return new Node(
                row.identity().toString(),
                row.name().orElse(null),
                id.isPresent() ? id.getAsInt() : null,
                row.state(),
                row.health().map(node -> node.reason().code()).orElse(""),
                row.health().map(NodeHealth::message).orElse(""),
                row.notReady().map(NodeHealth::since).orElse(null),
                row.health().map(NodeHealth::address).orElse(null),
                registration.map(NodeJson::registration).orElse(null),
                row.enrollment().map(NodeJson::enrollment).orElse(null),
                row.certificateExpiry().orElse(null));
    }

    static NodeDetails details(String namespace, NodeRow row, Optional<NodeReport> report) {
        return new NodeDetails(
                of(row, report.map(NodeReport::node).or(row::registration)),
                namespace,
                report.map(NodeJson::session).orElse(null));
    }

    private static Registration registration(NodeView node) {
        return new Registration(
                node.details().host(),
                node.details().port(),
                node.details().sourceAddress(),
                node.details().capabilities(),
                rounded(node.lastSeen()),
                rounded(node.entry().joinedAt()),
                node.entry().epoch(),
                node.details().run(),
                new TreeMap<>(node.details().metadata()),
                node.details().clientVersion(),
                node.leader(),
                node.bootstrapNode(),
                node.claim().orElse(null),
                node.likelyCause().map(LikelyCause::code).orElse(null),
                node.isLeaderEligible());
    }

    /** Rounds to milliseconds, as the clients do with the node port's times. */
    private static Instant rounded(Instant time) {
        return time.plusNanos(500_000).truncatedTo(ChronoUnit.MILLIS);
    }

    private static Session session(NodeReport report) {
        return new Session(
                Durations.format(report.node().heartbeatAge()),
                report.node().entry().revision(),
                report.incarnationText(),
                report.connections().stream().map(NodeJson::connection).toList());
    }

    private static NodeEnrollment enrollment(IdentityRow row) {
        EnrolledIdentity identity = row.identity();
        EnrolledIdentity.Pod pod = identity.pod();
        return new NodeEnrollment(
                row.state().label(),
                identity.ephemeral(),
                identity.key(),
                identity.joinToken(),
                pod == null ? null : pod.name(),
                identity.enrolledAt(),
                identity.renewedAt(),
                identity.authority(),
                row.isOutdated(),
                revocation(identity.revocation()));
    }

    public static NodeTypes.@Nullable Revocation revocation(@Nullable Revocation stored) {
        return stored == null ? null : new NodeTypes.Revocation(stored.by(), stored.at(), stored.reason());
    }

    private static Connection connection(ConnectionInfo connection) {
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
                        .map(token -> new NodeToken(token.id(), token.validUntil()))
                        .orElse(null));
    }
}
