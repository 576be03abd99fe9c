package io.rollcall.server.registry;

import java.util.Optional;

/**
 * What the enrollment knows about the machine that has a node's ID. The registry does not store this. The cluster's
 * health and its advice depend on it, but no command does.
 *
 * @param isEnrolled whether the gateway issues the machine's credentials
 * @param isEphemeral whether the machine is meant to disappear (E6)
 */
public record Machine(boolean isEnrolled, boolean isEphemeral, Optional<Pod> pod) {
    /** A machine with credentials from an external CA. */
    public static final Machine UNKNOWN = new Machine(false, false, Optional.empty());

    /** @param namespace the Kubernetes namespace, or an empty string if the rule that admitted the pod is gone */
    public record Pod(String namespace, String name) {}
}
