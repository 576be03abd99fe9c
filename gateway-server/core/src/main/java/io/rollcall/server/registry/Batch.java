package io.rollcall.server.registry;

import io.rollcall.server.registry.RegistryStore.Limits;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.watchdog.OutOfMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What is committed at once: decided commands, those of one namespace in their order. Used by the writer's thread. */
final class Batch {
    private static final Logger log = LoggerFactory.getLogger(Batch.class);

    private final Limits limits;
    private final List<Decision> decisions = new ArrayList<>();
    private final List<Part> parts = new ArrayList<>();
    private int rows;
    private long bytes;

    private Batch(Limits limits) {
        this.limits = limits;
    }

    /** The changes of one namespace. */
    private static final class Part {
        private final NamespaceRegistry namespace;
        private final List<LogEntry> entries = new ArrayList<>();
        private NamespaceState after;

        Part(NamespaceRegistry namespace, NamespaceState before) {
            this.namespace = namespace;
            this.after = before;
        }
    }

    /**
     * Distributes decisions among as few commits as fit.
     *
     * @param decisions namespace after namespace
     */
    static List<Batch> pack(List<Decision> decisions, Limits limits) {
        List<Batch> batches = new ArrayList<>();
        Batch open = new Batch(limits);
        batches.add(open);
        for (Decision decision : decisions) {
            for (Decision part : decision.within(limits)) {
                if (!open.hasRoomFor(part)) {
                    open = new Batch(limits);
                    batches.add(open);
                }
                open.add(part);
            }
        }
        return batches;
    }

    private boolean hasRoomFor(Decision decision) {
        int more = decision.rows() + (isOfLastPart(decision) ? 0 : 1);
        return parts.isEmpty() || (rows <= limits.rows() - more && bytes <= limits.bytes() - decision.bytes());
    }

    private boolean isOfLastPart(Decision decision) {
        return !parts.isEmpty() && parts.get(parts.size() - 1).namespace == decision.namespace();
    }

    private void add(Decision decision) {
        if (!isOfLastPart(decision)) {
            parts.add(new Part(decision.namespace(), decision.before()));
            rows++;
        }
        Part part = parts.get(parts.size() - 1);
        part.entries.addAll(decision.entries());
        part.after = decision.after();
        decisions.add(decision);
        rows += decision.rows();
        bytes += decision.bytes();
    }

    /** Returns what is to be committed; empty: nothing. */
    List<NamespaceChanges> changes() {
        return parts.stream()
                .filter(part -> !part.entries.isEmpty())
                .map(part -> new NamespaceChanges(part.namespace.name(), part.entries, part.after))
                .toList();
    }

    /** Returns the outcomes with changes, for the audit log. */
    List<CommandOutcome> outcomes() {
        return told(true);
    }

    /** Returns the outcomes without changes: commands that were refused. */
    List<CommandOutcome> objections() {
        return told(false);
    }

    private List<CommandOutcome> told(boolean withChanges) {
        return decisions.stream()
                .flatMap(decision -> decision.outcome().stream())
                .filter(outcome -> outcome.entries().isEmpty() != withChanges)
                .toList();
    }

    /** Makes the changes visible, and tells the listeners. */
    void apply(List<RegistryListener> listeners) {
        for (Part part : parts) {
            // Otherwise the store has told of this commit before its outcome was known here.
            if (part.after.revision() > part.namespace.state().revision()) {
                part.namespace.publish(part.after);
                listeners.forEach(listener -> tell(listener, part));
                part.namespace.answerAwaited();
            }
        }
    }

    private static void tell(RegistryListener listener, Part part) {
        try {
            listener.committed(part.namespace.name(), part.after, part.entries);
        } catch (RuntimeException | Error e) {
            OutOfMemory.endProcessIf(e);
            // The commit stands, so the callers must still get their replies.
            log.error("a listener failed on {}", part.namespace.name(), e);
        }
    }

    /** Answers the callers: at once after a commit, which proves that no other gateway has changed its namespaces. */
    void answer() {
        Set<NamespaceRegistry> proven = parts.stream()
                .filter(part -> !part.entries.isEmpty())
                .map(part -> part.namespace)
                .collect(Collectors.toSet());
        for (Decision decision : decisions) {
            if (proven.contains(decision.namespace())) {
                decision.answer().run();
            } else {
                decision.namespace().onceConfirmed(decision.answer(), decision::fail);
            }
        }
    }

    /** Fails the commands that have no answer yet. */
    void fail(Throwable why) {
        decisions.forEach(decision -> decision.fail(why));
    }

    /** Does the same for those of callers. The gateway's own wait until the outcome is known. */
    void failCallers(Throwable why) {
        decisions.stream().filter(decision -> !decision.isOfTheGateway()).forEach(decision -> decision.fail(why));
    }
}
