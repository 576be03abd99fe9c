package io.rollcall.server.admin.view;

import java.time.Instant;
import java.util.Optional;

/**
 * How far a node has progressed, and what stops it. The node's page, the checklists and the API all show this value.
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

    /** @param refusal the refusal that revealed the problem, or empty if the problem follows from the node's state */
    public record Problem(String summary, String remedy, Optional<RefusalView> refusal) {}

    /**
     * @param reason an error reason, such as {@code TOKEN_EXPIRED}
     * @param address the caller's address, or empty if the caller may belong to another tenant
     * @param verified false for a failed handshake, in which any client can claim to be the node
     */
    public record RefusalView(String reason, Instant time, String address, boolean verified) {}

    public static Diagnosis failed(Stage stage, String summary, String remedy) {
        return new Diagnosis(stage, Optional.of(new Problem(summary, remedy, Optional.empty())));
    }

    public boolean isWorking() {
        return stage == Stage.WORKING;
    }
}
