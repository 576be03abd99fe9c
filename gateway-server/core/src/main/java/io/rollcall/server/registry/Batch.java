package io.rollcall.server.registry;

import io.rollcall.server.base.threads.CatchAll;
import io.rollcall.server.registry.RegistryStore.Limits;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group of commands whose changes have been computed and will be committed to the store atomically. Commands of the
 * same namespace keep their order. Used only by the writer thread.
 */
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

    /** The changes that this batch makes to one namespace. */
    private static final class Part {
        private final NamespaceRegistry namespace;
        private final List<LogEntry> entries = new ArrayList<>();
        private NamespaceState after;
        private boolean hasChanges;

        Part(NamespaceRegistry namespace, NamespaceState before) {
            this.namespace = namespace;
            this.after = before;
        }
    }

    /**
     * Packs the commands' changes into as few batches as possible, without exceeding the store's size limits for one
     * commit.
     *
     * @param decisions the computed changes and reply of each command, grouped by namespace
     */
    static List<Batch> pack(List<Decision> decisions, Limits limits) {
        List<Batch> batches = new ArrayList<>();
        Batch current = new Batch(limits);
        batches.add(current);
        for (Decision decision : decisions) {
            for (Decision part : decision.splitToFit(limits)) {
                if (!current.hasCapacityFor(part)) {
                    current = new Batch(limits);
                    batches.add(current);
                }
                current.add(part);
            }
        }
        return batches;
    }

    private boolean hasCapacityFor(Decision decision) {
        int additionalRows = decision.rows() + (belongsToLastPart(decision) ? 0 : 1);
        return parts.isEmpty()
                || (rows <= limits.rows() - additionalRows && bytes <= limits.bytes() - decision.bytes());
    }

    private boolean belongsToLastPart(Decision decision) {
        return !parts.isEmpty() && parts.getLast().namespace == decision.namespace();
    }

    private void add(Decision decision) {
        if (!belongsToLastPart(decision)) {
            parts.add(new Part(decision.namespace(), decision.before()));
            rows++;
        }
        Part part = parts.getLast();
        part.entries.addAll(decision.entries());
        part.after = decision.after();
        part.hasChanges |= decision.hasChanges();
        decisions.add(decision);
        rows += decision.rows();
        bytes += decision.bytes();
    }

    /** Returns the changes to commit, or an empty list if there are none. */
    List<NamespaceChanges> changes() {
        return parts.stream()
                .filter(part -> part.hasChanges)
                .map(part -> new NamespaceChanges(part.namespace.name(), part.entries, part.after))
                .toList();
    }

    /** Returns the outcomes of the commands that changed something, for the audit log. */
    List<CommandOutcome> outcomes() {
        return selectOutcomes(true);
    }

    /** Returns the outcomes of the commands that were refused and changed nothing. */
    List<CommandOutcome> rejections() {
        return selectOutcomes(false);
    }

    private List<CommandOutcome> selectOutcomes(boolean withChanges) {
        return decisions.stream()
                .filter(decision -> decision.hasChanges() == withChanges)
                .flatMap(decision -> decision.outcome().stream())
                .toList();
    }

    /** Makes the changes visible to readers and notifies the listeners. */
    void apply(List<RegistryListener> listeners) {
        for (Part part : parts) {
            // Skip changes that are already applied. A store that is shared by several gateways sends a notification
            // for every commit, including this gateway's own. The changes may have been applied from that notification
            // before the writer learned that its commit succeeded.
            if (part.after.revision() > part.namespace.state().revision()) {
                part.namespace.publish(part.after);
                listeners.forEach(listener -> notifyListener(listener, part));
                part.namespace.barrier().applied(part.after.revision());
            }
        }
    }

    private static void notifyListener(RegistryListener listener, Part part) {
        // Log a failure instead of rethrowing it: the commit has taken effect, so the callers must get their replies.
        CatchAll.failureOf(() -> listener.committed(part.namespace.name(), part.after, part.entries))
                .ifPresent(e -> log.atError()
                        .addKeyValue("namespace", part.namespace.name())
                        .setCause(e)
                        .log("a registry listener failed for namespace {}", part.namespace.name()));
    }

    /**
     * Sends the reply of each command. If this batch committed changes to the command's namespace, the reply is sent
     * immediately, because the successful commit proves that this gateway still owned the namespace. If the batch
     * committed nothing to that namespace, the reply is sent only after this gateway has confirmed that it is still the
     * owner.
     */
    void reply() {
        Set<NamespaceRegistry> committedNamespaces = parts.stream()
                .filter(part -> part.hasChanges)
                .map(part -> part.namespace)
                .collect(Collectors.toSet());
        for (Decision decision : decisions) {
            if (committedNamespaces.contains(decision.namespace())) {
                decision.responder().run();
            } else {
                decision.namespace().replyIfStillOwner(decision.responder(), decision::fail);
            }
        }
    }

    /** Fails all commands that have not been completed yet. */
    void fail(Throwable cause) {
        decisions.forEach(decision -> decision.fail(cause));
    }

    /**
     * Fails the commands that came from clients. The gateway's internal commands, such as lease expiries, stay pending
     * until it is known whether the commit succeeded.
     */
    void failCallers(Throwable cause) {
        decisions.stream().filter(decision -> !decision.isInternal()).forEach(decision -> decision.fail(cause));
    }
}
