package io.rollcall.server.registry;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The status of a node's lease. */
public enum NodeStatus {
    /** The node has sent a heartbeat recently. */
    ACTIVE,
    /** The node has missed heartbeats, but its lease has not expired. */
    SUSPECTED,
    /**
     * The node's lease has expired, or the node has reported a failure. The node stays in the node list until the
     * retention period for failed nodes has passed.
     */
    FAILED;

    private final String wireName = name().toLowerCase(Locale.ROOT);

    /** Returns the status string used in the protocol. */
    public String wireName() {
        return wireName;
    }

    public static Optional<NodeStatus> fromWireName(String wireName) {
        return Arrays.stream(values())
                .filter(status -> status.wireName.equals(wireName))
                .findFirst();
    }

    public static List<String> wireNames() {
        return Arrays.stream(values()).map(NodeStatus::wireName).toList();
    }

    /** Returns whether the lease has not expired. */
    public boolean isLive() {
        return this != FAILED;
    }
}
