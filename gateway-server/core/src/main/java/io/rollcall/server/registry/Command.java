package io.rollcall.server.registry;

import java.util.Map;
import java.util.Optional;

/**
 * A command that may change a namespace.
 *
 * @param <R> the type of the reply
 */
public interface Command<R> {

    /**
     * Computes the command's changes, adds them to the draft (the collection of uncommitted changes), and returns the
     * reply. This method must be a pure function of the draft's state, with no I/O or clock access, so that it can
     * safely be run more than once.
     *
     * @throws io.rollcall.server.base.error.RefusedException if the command is refused, in which case the draft is
     *     discarded
     */
    R decide(Draft draft);

    /**
     * Returns whether this command appears to have been applied to {@code state} already, as when a client retries
     * after a lost reply. A result of true is only a hint that the command will probably change nothing.
     */
    default boolean isAlreadyAppliedTo(NamespaceState state) {
        return false;
    }

    /**
     * Returns the command's parameters by name, for the audit log. Values are numbers, strings or booleans, and must
     * not contain secrets.
     */
    default Map<String, Object> parameters() {
        return Map.of();
    }

    /**
     * Returns the {@link #parameters} for the audit log, together with any facts that are taken from the state before
     * the command, such as whether a registration is a retry.
     */
    default Map<String, Object> parametersIn(NamespaceState before) {
        return parameters();
    }

    /**
     * Returns true if this command gets no record of its own in the audit log, and is only counted in a summary record.
     */
    default boolean isAggregated(R reply) {
        return false;
    }

    /** Returns the approximate number of bytes of memory that the command uses while it is queued. */
    default int estimatedBytes() {
        return 0;
    }

    /**
     * If {@code reply} indicates that the request was rejected, returns the reason. Otherwise returns empty.
     */
    default Optional<String> rejection(R reply) {
        return Optional.empty();
    }

    /** Returns the cause that the command's log entries state. */
    ChangeCause cause();

    /** Like {@link #cause}, but more specific if the state before the command tells more. */
    default ChangeCause causeIn(NamespaceState before) {
        return cause();
    }

    /** Returns the name under which this command appears as the method in audit records. */
    default String name() {
        return cause().method();
    }
}
