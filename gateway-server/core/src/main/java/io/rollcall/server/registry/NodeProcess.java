package io.rollcall.server.registry;

import org.jspecify.annotations.Nullable;

/**
 * Identifies the process of a node, so that another node on the same machine can tell whether it has ended (B4).
 *
 * @param scope a hash of the client's scope. Two processes with the same scope can look each other up by their PIDs
 * @param startTime when the process started, in the units of its operating system
 */
public record NodeProcess(long scope, int pid, long startTime) {

    /**
     * Returns whether this process can observe the end of {@code other}. A process that hosts several nodes outlives
     * each of them, so it learns nothing from looking up itself.
     */
    boolean canCheck(@Nullable NodeProcess other) {
        return other != null && other.scope == scope && !other.equals(this);
    }
}
