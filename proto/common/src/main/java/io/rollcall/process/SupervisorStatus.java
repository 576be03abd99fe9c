package io.rollcall.process;

import io.rollcall.text.Printable;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What {@code rollcall run} publishes in a member's metadata, for the other members and for operators. A value that
 * does not apply is empty. A node can publish any text, so readers must not trust the values.
 *
 * @param cluster identifies the cluster that the node's data belongs to
 * @param serverCluster the ID that the server itself has for that cluster
 * @param members the ids that a recovery waits for, such as {@code 1,2,3}
 * @param role the role in which the running server was started
 * @param offer the stopped server's part in a recovery
 * @param waitingFor completes the sentence "The server is stopped, and the node is waiting for"
 */
public record SupervisorStatus(
        String cluster, String serverCluster, String members, String role, String offer, String waitingFor) {
    /** The start of all metadata keys of the status. */
    public static final String PREFIX = "rollcall.";

    public static final String ROLE_KEY = PREFIX + "role";

    private static final int MAX_WAIT_CHARS = 200;

    public static SupervisorStatus of(Map<String, String> metadata) {
        return new SupervisorStatus(
                metadata.getOrDefault(PREFIX + "cluster", ""),
                metadata.getOrDefault(PREFIX + "server-cluster", ""),
                metadata.getOrDefault(PREFIX + "members", ""),
                metadata.getOrDefault(ROLE_KEY, ""),
                metadata.getOrDefault(PREFIX + "offer", ""),
                metadata.getOrDefault(PREFIX + "waiting-for", ""));
    }

    /** Returns a bounded phrase that starts with "waiting for", or empty if the node states no reason. */
    public Optional<String> describeWait() {
        return waitingFor.isEmpty()
                ? Optional.empty()
                : Optional.of("waiting for " + Printable.line(waitingFor, MAX_WAIT_CHARS));
    }

    /** Returns a copy of the metadata that also holds this status. */
    public Map<String, String> addTo(Map<String, String> metadata) {
        Map<String, String> all = new HashMap<>();
        all.put(PREFIX + "cluster", cluster);
        all.put(PREFIX + "server-cluster", serverCluster);
        all.put(PREFIX + "members", members);
        all.put(ROLE_KEY, role);
        all.put(PREFIX + "offer", offer);
        all.put(PREFIX + "waiting-for", waitingFor);
        all.values().removeIf(String::isEmpty);
        all.putAll(metadata);
        return all;
    }
}
