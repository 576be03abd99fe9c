package io.rollcall.adminui.connect;

import io.rollcall.adminui.ConsoleReports.ConnectionView;
import io.rollcall.adminui.ConsoleReports.JoinReport;
import io.rollcall.adminui.ConsoleReports.TokenView;
import io.rollcall.adminui.nodes.NodeDiagnosis;
import io.rollcall.adminui.nodes.NodeProblem;
import io.rollcall.adminui.nodes.NodeProblem.Stage;
import io.rollcall.adminui.page.Formats;
import java.util.List;
import java.util.Optional;

/**
 * One step in connecting a new node, such as completing the TLS handshake or registering.
 *
 * @param detail what the gateway observed in this step, such as the node's address, or empty if the step is not done
 * @param problem the reason why this step fails, if it does
 */
public record JoinStep(String name, State state, String detail, Optional<NodeProblem> problem) {
    static final String REGISTERED = "Registered";
    static final String HEARTBEATS = "Heartbeats";

    public enum State {
        WAITING,
        DONE,
        FAILED
    }

    /**
     * Returns the steps in order. If the node has a problem, the steps before the failing step are done, and the later
     * steps are waiting, even if the node is still registered. Otherwise, a completed step implies that the earlier
     * steps are complete. For example, a registered node has passed the certificate step even if it is disconnected.
     */
    static List<JoinStep> of(NodeDiagnosis diagnosis) {
        JoinReport report = diagnosis.report();
        Optional<NodeProblem> problem = diagnosis.problem();
        Optional<ConnectionView> connection = report.connection();
        Optional<TokenView> token = connection.flatMap(ConnectionView::token);
        boolean isRegistered = report.registeredAt().isPresent();
        boolean hasCertificate = isRegistered || connection.isPresent();
        return List.of(
                step(Stage.CONNECTION, "TCP and TLS", hasCertificate, connection.map(ConnectionView::address), problem),
                step(
                        Stage.CERTIFICATE,
                        "Certificate",
                        hasCertificate,
                        connection.map(open -> "Expires "
                                + Formats.timestamp(open.certificate().expiresAt())),
                        problem),
                step(Stage.TOKEN, "Token", isRegistered || token.isPresent(), token.map(TokenView::id), problem),
                step(
                        Stage.REGISTRATION,
                        REGISTERED,
                        isRegistered,
                        report.registeredAt().map(Formats::timestamp),
                        problem),
                step(
                        Stage.HEARTBEAT,
                        HEARTBEATS,
                        report.lastHeartbeatAt().isPresent(),
                        report.lastHeartbeatAt().map(latest -> "Last received " + Formats.timestamp(latest)),
                        problem));
    }

    static JoinStep waiting(String name) {
        return new JoinStep(name, State.WAITING, "", Optional.empty());
    }

    static JoinStep done(String name, String detail) {
        return new JoinStep(name, State.DONE, detail, Optional.empty());
    }

    static JoinStep failed(String name, NodeProblem problem) {
        return new JoinStep(name, State.FAILED, "", Optional.of(problem));
    }

    private static JoinStep step(
            Stage stage, String name, boolean isObserved, Optional<String> detail, Optional<NodeProblem> problem) {
        if (problem.isPresent() && problem.get().stage() == stage) {
            return failed(name, problem.get());
        }
        boolean isDone =
                problem.map(found -> stage.compareTo(found.stage()) < 0).orElse(isObserved);
        return isDone ? done(name, detail.orElse("")) : waiting(name);
    }
}
