package io.rollcall.server.registry;

import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.registry.NamespaceRegistry.Pending;
import io.rollcall.server.registry.RegistryStore.Limits;
import io.rollcall.server.watchdog.OutOfMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A decided command: its changes, and its answer, which waits for their commit. A command with more changes than fit into
 * one commit is several, of which the last has the answer.
 *
 * @param before the state on which it was decided
 * @param after the state with its changes
 * @param entries its changes; may be empty
 * @param outcome for the audit log; empty: it changes nothing, and nothing is to be told
 * @param answer answers the caller
 */
record Decision(
        NamespaceRegistry namespace,
        Pending<?> command,
        NamespaceState before,
        NamespaceState after,
        List<LogEntry> entries,
        Optional<CommandOutcome> outcome,
        Runnable answer) {

    /** Decides a command on a state. */
    static <R> Decision of(NamespaceRegistry namespace, Pending<R> pending, NamespaceState state) {
        Draft draft = new Draft(state);
        try {
            R reply = pending.command().decide(draft);
            return new Decision(
                    namespace,
                    pending,
                    state,
                    draft.state(),
                    draft.entries(),
                    outcome(namespace, pending, reply, draft.entries()),
                    () -> pending.reply().complete(reply));
        } catch (RuntimeException | Error e) {
            OutOfMemory.endProcessIf(e);
            // Refused, or a defect: either way the draft is discarded and the caller gets the error.
            return new Decision(namespace, pending, state, state, List.of(), Optional.empty(), () -> pending.reply()
                    .completeExceptionally(e));
        }
    }

    private static <R> Optional<CommandOutcome> outcome(
            NamespaceRegistry namespace, Pending<R> pending, R reply, List<LogEntry> entries) {
        Command<R> command = pending.command();
        Optional<String> objection = command.objection(reply);
        return entries.isEmpty() && objection.isEmpty()
                ? Optional.empty()
                : Optional.of(new CommandOutcome(
                        namespace.name(),
                        pending.identity(),
                        command.name(),
                        command.asked(),
                        entries,
                        objection,
                        command.isAddedUp(reply)));
    }

    boolean isOfTheGateway() {
        return command.identity().equals(CallIdentity.GATEWAY);
    }

    void fail(Throwable why) {
        command.reply().completeExceptionally(why);
    }

    int rows() {
        return entries.stream().mapToInt(LogEntry::rows).sum();
    }

    long bytes() {
        return entries.stream().mapToLong(LogEntry::heldBytes).sum();
    }

    /** Returns itself, or the parts that each fit into a commit. */
    List<Decision> within(Limits limits) {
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
            bytes += entry.heldBytes();
            // What changes no node belongs to the changes before it, such as the leader who has left.
            boolean isTooMuch = rows >= limits.rows() || bytes > limits.bytes();
            if (isTooMuch && entry.rows() > 0 && i > first) {
                Decision part = part(from, entries.subList(first, i), () -> {});
                parts.add(part);
                from = part.after();
                first = i;
                rows = entry.rows();
                bytes = entry.heldBytes();
            }
        }
        parts.add(part(from, entries.subList(first, entries.size()), answer));
        return parts;
    }

    private Decision part(NamespaceState from, List<LogEntry> some, Runnable then) {
        NamespaceState to = from;
        for (LogEntry entry : some) {
            to = entry.change().applyTo(to);
        }
        return new Decision(namespace, command, from, to, some, outcome.map(whole -> whole.with(some)), then);
    }
}
