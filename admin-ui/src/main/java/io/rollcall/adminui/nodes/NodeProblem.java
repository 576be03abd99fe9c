package io.rollcall.adminui.nodes;

import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import java.util.Optional;

/**
 * The reason why a node is not working, as found by {@link NodeDiagnosis}.
 *
 * @param stage the first stage of joining that the node cannot pass
 * @param event the event that recorded the cause, if any
 */
public record NodeProblem(Stage stage, String summary, String remedy, Optional<GatewayEvent> event) {
    /** The stages of joining, in order. */
    public enum Stage {
        ENROLLMENT,
        CONNECTION,
        CERTIFICATE,
        TOKEN,
        REGISTRATION,
        HEARTBEAT
    }

    public static NodeProblem of(Stage stage, GatewayEvent refusal) {
        return new NodeProblem(stage, refusal.message(), refusal.remedy(), Optional.of(refusal));
    }
}
