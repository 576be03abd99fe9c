package io.rollcall.adminui.connect;

import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.nodes.NodeDiagnosis;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The progress of a new node through the steps from connecting to sending its first heartbeat. */
public record JoinProgress(String namespace, int node, List<JoinStep> steps) {
    /** Returns a node's progress, or empty if the namespace does not exist. */
    public static Optional<JoinProgress> of(ConsoleBackend backend, String namespace, int node, Instant now) {
        return backend.summary(namespace)
                .map(found -> new JoinProgress(
                        namespace, node, JoinStep.of(new NodeDiagnosis(backend, namespace, node, now))));
    }

    public boolean hasFailed() {
        return steps.stream().anyMatch(step -> step.state() == JoinStep.State.FAILED);
    }

    public boolean isConnected() {
        return steps.stream().allMatch(step -> step.state() == JoinStep.State.DONE);
    }
}
