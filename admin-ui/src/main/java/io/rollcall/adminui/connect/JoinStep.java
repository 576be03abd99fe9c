package io.rollcall.adminui.connect;

import io.rollcall.adminui.ConsoleReports.ConnectionView;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import io.rollcall.adminui.ConsoleReports.JoinReport;
import io.rollcall.adminui.page.Formats;
import java.util.List;
import java.util.Optional;

/**
 * One step in connecting a new node, such as completing the TLS handshake or registering.
 *
 * @param detail what the gateway observed in this step, such as the node's address, or empty if the step is not done
 * @param refusal the audit event in which the gateway refused the node at this step, if any
 */
public record JoinStep(String name, State state, String detail, Optional<GatewayEvent> refusal) {

    public enum State {
        WAITING,
        DONE,
        FAILED
    }

    /**
     * Returns the steps in order. A completed step implies that the earlier steps are complete. For example, a
     * registered node has passed the certificate step even if its connection has since closed.
     */
    static List<JoinStep> of(JoinReport report, Optional<GatewayEvent> refusal) {
        Optional<ConnectionView> connection = report.connection();
        boolean isRegistered = report.registeredAt().isPresent();
        boolean hasToken =
                isRegistered || connection.flatMap(ConnectionView::token).isPresent();
        boolean hasCertificate = hasToken || connection.isPresent();
        Optional<GatewayEvent> lastRefusal = isRegistered ? Optional.empty() : refusal;
        Optional<GatewayEvent> certificateRefusal =
                lastRefusal.filter(event -> event.namespace().isEmpty());
        Optional<GatewayEvent> tokenRefusal =
                lastRefusal.filter(event -> event.reason().startsWith("TOKEN_"));
        Optional<GatewayEvent> callRefusal =
                lastRefusal.filter(event -> certificateRefusal.isEmpty() && tokenRefusal.isEmpty());
        return List.of(
                step(
                        "TCP and TLS",
                        hasCertificate || lastRefusal.isPresent(),
                        connection.map(ConnectionView::address).or(() -> lastRefusal.map(GatewayEvent::address)),
                        Optional.empty()),
                step(
                        "Certificate",
                        hasCertificate || tokenRefusal.isPresent() || callRefusal.isPresent(),
                        connection.map(open -> "Expires "
                                + Formats.timestamp(open.certificate().expiresAt())),
                        certificateRefusal),
                step(
                        "Token",
                        hasToken,
                        connection.flatMap(ConnectionView::token).map(token -> token.id()),
                        tokenRefusal),
                step("Registered", isRegistered, report.registeredAt().map(Formats::timestamp), callRefusal),
                step(
                        "First heartbeat",
                        report.lastHeartbeatAt().isPresent(),
                        report.lastHeartbeatAt().map(latest -> "Last received " + Formats.timestamp(latest)),
                        Optional.empty()));
    }

    private static JoinStep step(String name, boolean isDone, Optional<String> detail, Optional<GatewayEvent> refusal) {
        State state = isDone ? State.DONE : refusal.isPresent() ? State.FAILED : State.WAITING;
        return new JoinStep(name, state, isDone ? detail.orElse("") : "", isDone ? Optional.empty() : refusal);
    }
}
