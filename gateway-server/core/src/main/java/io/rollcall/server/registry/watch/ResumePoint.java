package io.rollcall.server.registry.watch;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The point at which a watch starts: either after a revision, or with a snapshot.
 *
 * @param after the last revision that the watcher has seen, or empty if it needs a snapshot
 * @param resyncReason the reason why the watcher must discard the state that it has cached, or empty if no resync is
 *     needed
 */
public record ResumePoint(OptionalLong after, Optional<String> resyncReason) {

    /** Returns the starting point for a watcher that has no state. */
    public static ResumePoint snapshot() {
        return new ResumePoint(OptionalLong.empty(), Optional.empty());
    }

    /** Returns the starting point for a watcher that must discard its state. */
    public static ResumePoint resync(String reason) {
        return new ResumePoint(OptionalLong.empty(), Optional.of(reason));
    }

    /**
     * Returns the starting point for a watcher that has seen the revision {@code after}. The watcher must discard its
     * state if {@code after} is higher than the current revision, or if the two registry ids differ. Revisions from
     * different registries are not comparable.
     */
    public static ResumePoint resume(long after, String registryId, long current, String currentRegistryId) {
        if (!registryId.equals(currentRegistryId)) {
            return resync("the request's registry_id does not match the current registry");
        }
        if (after > current) {
            return resync("revision " + after + " is higher than the gateway's current revision");
        }
        return new ResumePoint(OptionalLong.of(after), Optional.empty());
    }
}
