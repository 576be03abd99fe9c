package io.rollcall.server.registry;

import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.threads.CatchAll;
import io.rollcall.server.registry.NamespaceRegistry.Pending;
import io.rollcall.server.registry.RegistryStore.Limits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of running {@link Command#decide}: the command's changes, and the reply to send once they are committed.
 * If the changes do not fit into one commit, they are split across several decisions, and only the last decision sends
 * the reply.
 *
 * @param before the state from which the command's changes were computed
 * @param after the state after the changes
 * @param entries the changes; may be empty
 * @param outcome the outcome for the audit log, or empty if there is nothing to log
 * @param responder sends the reply to the caller
 */
record Decision(
        NamespaceRegistry namespace,
        Pending<?> command,
        NamespaceState before,
        NamespaceState after,
        List<LogEntry> entries,
        Optional<CommandOutcome> outcome,
        Runnable responder) {

    /**
     * Runs a queued command against the given state and captures the command's changes and reply, without committing
     * anything.
     */
    static <R> Decision of(NamespaceRegistry namespace, Pending<R> pending, NamespaceState state, Instant now) {
        // If the command is refused or hits a bug, discard the command's changes and pass the exception to the caller.
        return CatchAll.resultOf(
                () -> decide(namespace, pending, state, now),
                e -> new Decision(
                        namespace,
                        pending,
                        state,
                        state,
                        List.of(),
                        Optional.empty(),
                        () -> pending.reply().completeExceptionally(e)));
    }

    private static <R> Decision decide(
            NamespaceRegistry namespace, Pending<R> pending, NamespaceState state, Instant now) {
        Draft draft = new Draft(state);
        R reply = pending.command().decide(draft);
        List<LogEntry> entries = draft.entries(pending.command().causeIn(state), now);
        Optional<CommandOutcome> outcome = outcome(namespace, pending, reply, state, draft.state(), entries);
        Runnable responder = () -> pending.reply().complete(reply);
        return new Decision(namespace, pending, state, draft.state(), entries, outcome, responder);
    }

    private static <R> Optional<CommandOutcome> outcome(
            NamespaceRegistry namespace,
            Pending<R> pending,
            R reply,
            NamespaceState before,
            NamespaceState after,
            List<LogEntry> entries) {
        Command<R> command = pending.command();
        Optional<String> rejection = command.rejection(reply);
        return after.revision() == before.revision() && rejection.isEmpty()
                ? Optional.empty()
                : Optional.of(new CommandOutcome(
                        namespace.name(),
                        pending.identity(),
                        command.name(),
                        command.parametersIn(before),
                        before,
                        after,
                        entries,
                        rejection,
                        command.isAggregated(reply)));
    }

    /**
     * Returns whether there is anything to commit. This compares the revisions, because the {@linkplain EraseNamespace
     * erasure} of a namespace changes the state without adding a log entry.
     */
    boolean hasChanges() {
        return after.revision() > before.revision();
    }

    boolean isInternal() {
        return command.identity().equals(CallIdentity.GATEWAY);
    }

    void fail(Throwable cause) {
        command.reply().completeExceptionally(cause);
    }

    int rows() {
        return entries.stream().mapToInt(LogEntry::rows).sum();
    }

    long bytes() {
        return entries.stream().mapToLong(LogEntry::estimatedBytes).sum();
    }

    /**
     * Splits this decision into parts, each small enough for one commit. If no split is needed, returns a list that
     * contains only this decision.
     */
    List<Decision> splitToFit(Limits limits) {
        if (entries.size() < 2 || (rows() < limits.rows() && bytes() <= limits.bytes())) {
            return List.of(this);
        }
        List<Decision> parts = new ArrayList<>();
        NamespaceState from = before;
        int first = 0;
        int rows = 0;
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            rows += entry.rows();
            bytes += entry.estimatedBytes();
            // A leader or bootstrap change must be committed together with the node change that precedes it, so start a
            // new part only at an entry that changes a node. For example, removing the leader's node and clearing the
            // leader are committed together.
            boolean exceedsLimits = rows >= limits.rows() || bytes > limits.bytes();
            if (exceedsLimits && entry.rows() > 0 && i > first) {
                Decision part = part(from, entries.subList(first, i), () -> {});
                parts.add(part);
                from = part.after();
                first = i;
                rows = entry.rows();
                bytes = entry.estimatedBytes();
            }
        }
        parts.add(part(from, entries.subList(first, entries.size()), responder));
        return List.copyOf(parts);
    }

    private Decision part(NamespaceState from, List<LogEntry> subset, Runnable partResponder) {
        NamespaceState to = from;
        for (LogEntry entry : subset) {
            to = entry.change().applyTo(to);
        }
        return new Decision(
                namespace, command, from, to, subset, outcome.map(whole -> whole.with(subset)), partResponder);
    }
}
