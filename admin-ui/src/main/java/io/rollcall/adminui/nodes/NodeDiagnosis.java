package io.rollcall.adminui.nodes;

import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleBackend.NodeState;
import io.rollcall.adminui.ConsoleBackend.NodeView;
import io.rollcall.adminui.ConsoleReports.ConnectionView;
import io.rollcall.adminui.ConsoleReports.EventKind;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import io.rollcall.adminui.ConsoleReports.JoinReport;
import io.rollcall.adminui.EventQuery;
import io.rollcall.adminui.nodes.NodeProblem.Stage;
import io.rollcall.records.CertificateBlock;
import io.rollcall.records.IdentityName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out why a node is not working. The registry cannot show the cause, because a node that is locked out stays
 * registered until its lease expires, and then looks like a crashed node. This class therefore examines the node's
 * recent events, and ignores each refusal from which the node has since recovered.
 */
public final class NodeDiagnosis {
    private static final int MAX_EVENTS = 200;
    /** Older refusals of untrusted certificates are ignored, because any client can claim the node's identity. */
    private static final Duration MAX_CLAIM_AGE = Duration.ofMinutes(10);

    private final String member;
    private final JoinReport report;
    /** The node's events, newest first. */
    private final List<GatewayEvent> events;

    /** The refusals that have no namespace, newest first. Only users with access to all namespaces can see them. */
    private final List<GatewayEvent> untrusted;

    private final List<CertificateBlock> blocks;
    private final EnrollmentDiagnosis enrollment;
    private final Instant now;

    public NodeDiagnosis(ConsoleBackend backend, String namespace, int node, Instant now) {
        this.member = NodeModel.member(namespace, node);
        this.report = backend.reports().joinReport(namespace, node);
        this.events = backend.reports()
                .events(EventQuery.newest(MAX_EVENTS).inNamespace(namespace).aboutNode(node))
                .events();
        this.untrusted = backend.reports()
                .events(EventQuery.newest(MAX_EVENTS)
                        .inNamespace(ConsoleBackend.GATEWAY)
                        .ofKind(EventKind.REFUSAL))
                .events();
        this.blocks = backend.admission().blocks();
        this.enrollment =
                new EnrollmentDiagnosis(backend.enrollment().identity(namespace, IdentityName.node(node)), now);
        this.now = now;
    }

    public JoinReport report() {
        return report;
    }

    /** Returns the cause that must be fixed first, or empty if the gateway has observed no problem. */
    public Optional<NodeProblem> problem() {
        return enrollment
                .lostAccess()
                .or(this::blockedCertificate)
                .or(() -> enrollment.refusedRequest(unresolved()).filter(refusal -> !isActive()))
                .or(this::refusedCredentials)
                .or(this::likelyCause)
                .or(this::untrustedCertificate)
                .or(this::refusedRegistration)
                .or(this::removal)
                .or(this::missedHeartbeats);
    }

    /** Consults the current blocks, because blocking or unblocking a disconnected node causes no event for the node. */
    private Optional<NodeProblem> blockedCertificate() {
        return events.stream()
                .filter(event -> isFromNode(event) && !event.certificate().isEmpty())
                .findFirst()
                .flatMap(event -> block(event.certificate()))
                .filter(block -> report.connection().isEmpty() && !wasActiveAfter(block.at()))
                .map(block -> new NodeProblem(
                        Stage.CERTIFICATE,
                        block.by() + " blocked the node's certificate: " + block.reason(),
                        "if the node should regain access, unblock the certificate on the Security page, or issue a new certificate",
                        Optional.empty()));
    }

    private Optional<CertificateBlock> block(String serial) {
        return blocks.stream()
                .filter(block -> block.certificate().member().equals(member)
                        && block.certificate().serial().equals(serial))
                .findFirst();
    }

    private Optional<NodeProblem> refusedCredentials() {
        return unresolved()
                .filter(GatewayEvent::mayLockOut)
                .findFirst()
                .filter(refusal -> !refusal.cause().equals("CERTIFICATE_BLOCKED") && !isReplaced(refusal))
                .map(refusal -> enrollment.explain(
                        refusal.cause(),
                        NodeProblem.of(refusal.isTokenRefusal() ? Stage.TOKEN : Stage.CERTIFICATE, refusal)));
    }

    /** Returns whether the gateway has accepted a replacement for the refused certificate or token. */
    private boolean isReplaced(GatewayEvent refusal) {
        if (refusal.isCertificateRefusal()) {
            return report.connection().isPresent();
        }
        return report.connection().flatMap(ConnectionView::token).isPresent()
                && unresolved()
                        .anyMatch(event ->
                                event.kind() == EventKind.ACCESS && event.id().compareTo(refusal.id()) > 0);
    }

    /** Covers the nodes without a logged refusal. For example, Rollcall's clients do not send an expired token. */
    private Optional<NodeProblem> likelyCause() {
        return report.node()
                .flatMap(NodeView::likelyCause)
                .filter(cause -> !cause.code().equals("CERTIFICATE_BLOCKED")) // The block may have been lifted.
                .map(cause -> enrollment.explain(
                        cause.code(),
                        new NodeProblem(
                                cause.code().startsWith("CERTIFICATE_") ? Stage.CERTIFICATE : Stage.TOKEN,
                                "the node has stopped sending heartbeats; likely cause: " + cause.label(),
                                cause.remedy(),
                                Optional.empty())));
    }

    private Optional<NodeProblem> untrustedCertificate() {
        return untrusted.stream()
                .filter(this::isFromNode)
                .findFirst()
                .filter(refusal -> refusal.time().isAfter(now.minus(MAX_CLAIM_AGE)))
                .filter(refusal -> report.connection().isEmpty() && !isActive())
                .filter(refusal -> !wasActiveAfter(refusal.time()))
                .map(refusal -> NodeProblem.of(Stage.CERTIFICATE, refusal));
    }

    /** Skips SESSION_ENDED, which is only the consequence of a removal or of missed heartbeats. */
    private Optional<NodeProblem> refusedRegistration() {
        return unresolved()
                .filter(event -> event.reason().equals("TOO_MANY_CONNECTIONS")
                        || event.method().endsWith("RegisterNode"))
                .filter(event ->
                        event.kind() == EventKind.REFUSAL && !event.reason().equals("SESSION_ENDED"))
                .filter(event -> !event.isCertificateRefusal() && !event.isTokenRefusal())
                .findFirst()
                .filter(refusal -> !isActive())
                .map(refusal -> NodeProblem.of(Stage.REGISTRATION, refusal));
    }

    private Optional<NodeProblem> removal() {
        return unresolved()
                .filter(event ->
                        event.kind() == EventKind.CHANGE && event.method().equals("RemoveNode"))
                .findFirst()
                .filter(removal -> report.node().isEmpty())
                .map(removal -> new NodeProblem(
                        Stage.REGISTRATION,
                        removal.caller() + " removed the node",
                        "if the node should rejoin, restart it",
                        Optional.of(removal)));
    }

    private Optional<NodeProblem> missedHeartbeats() {
        return report.node()
                .filter(node -> !isActive())
                .map(node -> new NodeProblem(
                        Stage.HEARTBEAT,
                        "the node has stopped sending heartbeats",
                        "check that the node is running and can reach the gateway, and look for errors in its log",
                        Optional.empty()));
    }

    /** Returns the events since the node's last successful write or heartbeat, newest first. */
    private Stream<GatewayEvent> unresolved() {
        return events.stream()
                .takeWhile(event -> !(event.kind() == EventKind.CHANGE && isFromNode(event)))
                .filter(event -> !wasActiveAfter(event.time()) && !enrollment.isObsolete(event));
    }

    private boolean isFromNode(GatewayEvent event) {
        return event.caller().endsWith("/ns/" + member);
    }

    private boolean isActive() {
        return report.node().filter(node -> node.state() == NodeState.ACTIVE).isPresent();
    }

    private boolean wasActiveAfter(Instant time) {
        return report.node().filter(node -> node.wasActiveAfter(time)).isPresent();
    }
}
