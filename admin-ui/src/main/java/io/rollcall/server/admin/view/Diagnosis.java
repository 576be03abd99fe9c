package io.rollcall.server.admin.view;

import io.rollcall.admin.NodeTypes.LastRefusal;
import java.util.Optional;

/**
 * A diagnosis of how far a node has progressed in connecting to the gateway and joining its cluster, and of what
 * prevents the next stage. The console's node page, its checklists and the API all show this value.
 *
 * @param stage the first stage that the node has not passed
 * @param problem the reason why the node cannot pass that stage, or empty if the gateway knows none
 */
public record Diagnosis(Stage stage, Optional<Problem> problem) {
    public static final Diagnosis UNSEEN = new Diagnosis(Stage.CONNECTION, Optional.empty());

    /** The stages of joining, in order. */
    public enum Stage {
        CONNECTION,
        CERTIFICATE,
        TOKEN,
        REGISTRATION,
        HEARTBEAT,
        WORKING
    }

    /**
     * A problem that stops a node, with advice on how to fix it.
     *
     * @param refusal the refused request that revealed the problem, or empty if the gateway inferred the problem from
     *     the node's state
     */
    public record Problem(String summary, String remedy, Optional<LastRefusal> refusal) {}

    public static Diagnosis failed(Stage stage, String summary, String remedy) {
        return new Diagnosis(stage, Optional.of(new Problem(summary, remedy, Optional.empty())));
    }

    public boolean isWorking() {
        return stage == Stage.WORKING;
    }
}
