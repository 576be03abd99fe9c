package io.rollcall.server.admin.node;

import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.Diagnosis.Stage;
import java.util.List;
import java.util.Optional;

/**
 * One step in the checklist that shows how far a new node has come in connecting to the gateway. The steps are derived
 * from the node's {@link Diagnosis}.
 */
public record JoinStep(String name, boolean isDone, Optional<Problem> problem) {
    /** Returns the checklist for a node that already has credentials, and therefore does not need to enroll. */
    public static List<JoinStep> of(Diagnosis diagnosis) {
        return List.of(
                of("TCP and TLS", Stage.CONNECTION, Stage.CONNECTION, diagnosis),
                of("Certificate", Stage.CERTIFICATE, Stage.CERTIFICATE, diagnosis),
                of("Token", Stage.TOKEN, Stage.TOKEN, diagnosis),
                of("Registered", Stage.REGISTRATION, Stage.REGISTRATION, diagnosis),
                of("Heartbeats", Stage.HEARTBEAT, Stage.HEARTBEAT, diagnosis));
    }

    /** Returns a step that covers the stages from {@code first} to {@code last}. */
    public static JoinStep of(String name, Stage first, Stage last, Diagnosis diagnosis) {
        boolean isDone = diagnosis.stage().compareTo(last) > 0;
        boolean isCurrent = !isDone && diagnosis.stage().compareTo(first) >= 0;
        return new JoinStep(name, isDone, isCurrent ? diagnosis.problem() : Optional.empty());
    }

    /** Returns {@code waiting}, {@code done} or {@code failed}. */
    public String state() {
        if (problem.isPresent()) {
            return "failed";
        }
        return isDone ? "done" : "waiting";
    }
}
