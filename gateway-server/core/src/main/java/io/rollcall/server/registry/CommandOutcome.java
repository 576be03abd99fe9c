package io.rollcall.server.registry;

import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The outcome of one command, for the audit log.
 *
 * @param identity the caller
 * @param name the command's name ({@link Command#name})
 * @param parameters the command's parameters ({@link Command#parametersIn})
 * @param before the namespace's state before the command
 * @param after the namespace's state after the whole command, even if its changes are split across several commits
 * @param entries the command's changes in revision order; empty if the command was rejected or erased the namespace
 * @param rejection the reason why the request was rejected, or empty if it succeeded
 * @param isAggregated whether the audit log only counts the command in a summary, instead of writing a separate
 *     record for the command
 */
public record CommandOutcome(
        NamespaceName namespace,
        CallIdentity identity,
        String name,
        Map<String, Object> parameters,
        NamespaceState before,
        NamespaceState after,
        List<LogEntry> entries,
        Optional<String> rejection,
        boolean isAggregated) {
    public CommandOutcome {
        entries = List.copyOf(entries);
    }

    /** Returns a copy of this outcome whose log entries are replaced with {@code subset}. */
    CommandOutcome with(List<LogEntry> subset) {
        return new CommandOutcome(
                namespace, identity, name, parameters, before, after, subset, rejection, isAggregated);
    }
}
