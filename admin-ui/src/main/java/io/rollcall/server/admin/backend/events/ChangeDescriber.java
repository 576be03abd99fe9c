package io.rollcall.server.admin.backend.events;

import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.view.GatewayEvent.EpochMark;
import io.rollcall.server.registry.ChangeCause;
import io.rollcall.server.registry.advice.Severity;
import io.rollcall.text.Printable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Produces English sentences that describe the registry changes in one audit event. The input is the {@code changes}
 * field of its record.
 */
final class ChangeDescriber {
    private final List<DescribedChange> changes;
    private final List<Clause> clauses;

    /** @param changes one map of fields for each change, in order; must not be empty */
    ChangeDescriber(ChangeCause cause, List<?> changes) {
        this.changes = changes.stream()
                .map(fields -> new DescribedChange(cause, (Map<?, ?>) fields))
                .toList();
        this.clauses = this.changes.stream().map(DescribedChange::clause).toList();
    }

    private ChangeDescriber(ChangeDescriber original, List<Clause> clauses) {
        this.changes = original.changes;
        this.clauses = clauses;
    }

    /**
     * Adds the statement that a node has requested the CA that {@code rollcall run} created for its cluster. The
     * statement must be added separately, because it cannot be derived from the registry changes in the audit record.
     */
    ChangeDescriber withCaRequestOf(@Nullable Object node) {
        return with(Clause.ofNode(node, "requested the cluster's CA"));
    }

    /** Adds a node's own explanation of why it is not ready, such as the output of a failed check (H2). */
    ChangeDescriber withExplanationOf(@Nullable Object node, String explanation) {
        return with(Clause.ofNode(node, "reported " + Printable.quotation(explanation)));
    }

    private ChangeDescriber with(Clause clause) {
        List<Clause> all = new ArrayList<>(clauses);
        all.add(clause);
        return new ChangeDescriber(this, all);
    }

    /** Returns the IDs of all nodes that the sentences are about, in ascending order. */
    List<Integer> nodes() {
        return clauses.stream()
                .flatMap(clause -> clause.nodes().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the severity of the worst change, or empty if all changes are routine. */
    Optional<Severity> severity() {
        List<Severity> all =
                changes.stream().flatMap(change -> change.severity().stream()).toList();
        return all.contains(Severity.PROBLEM)
                ? Optional.of(Severity.PROBLEM)
                : all.stream().findFirst();
    }

    /** @param isUpdate whether nothing but a node's metadata has changed */
    GatewayEvent.Change change(boolean isUpdate) {
        return new GatewayEvent.Change(changes.getFirst().cause(), isUpdate, epoch());
    }

    /**
     * Returns the epoch of the changes. If they span two epochs, this is the later one, unless a node's failure or
     * a reset has ended the earlier one. That event must be listed with the run that it ended.
     */
    private Optional<EpochMark> epoch() {
        DescribedChange deciding =
                changes.stream().filter(DescribedChange::hasFailed).findFirst().orElse(changes.getLast());
        if (!(deciding.fields().get("epoch") instanceof Number epoch)) {
            return Optional.empty();
        }
        if (deciding.cause() == ChangeCause.RESET && !deciding.fields().containsKey("node")) {
            return Optional.of(new EpochMark(Math.max(1, epoch.longValue() - 1), Optional.empty(), false));
        }
        List<DescribedChange> inEpoch = changes.stream()
                .filter(change -> epoch.equals(change.fields().get("epoch")))
                .toList();
        Optional<String> run = inEpoch.stream()
                .flatMap(change -> Stream.ofNullable(change.fields().get("run")))
                .map(String::valueOf)
                .findFirst();
        return Optional.of(
                new EpochMark(epoch.longValue(), run, inEpoch.stream().anyMatch(DescribedChange::startsEpoch)));
    }

    /** Returns one sentence for each change. */
    List<String> descriptions() {
        return clauses.stream().map(clause -> clause.text(OptionalInt.empty())).toList();
    }

    /**
     * Returns a single sentence that summarizes all changes, such as "node 3 registered and became the leader". Nodes
     * that had the same change are listed together.
     *
     * @param focus a node that the sentence always names. If too many nodes had the same change to list them all, the
     *     sentence names this node and gives only the number of the others.
     */
    String summary(OptionalInt focus) {
        Map<String, List<Integer>> nodesByPredicate = new LinkedHashMap<>();
        for (Clause clause : clauses) {
            nodesByPredicate
                    .computeIfAbsent(clause.predicate(), _ -> new ArrayList<>())
                    .addAll(clause.nodes());
        }
        Map<List<Integer>, List<String>> predicatesByNodes = new LinkedHashMap<>();
        nodesByPredicate.forEach((predicate, nodes) -> predicatesByNodes
                .computeIfAbsent(nodes.stream().distinct().toList(), _ -> new ArrayList<>())
                .add(predicate));
        return predicatesByNodes.entrySet().stream()
                .map(entry -> new Clause(entry.getKey(), Clause.enumerate(entry.getValue())).text(focus))
                .collect(Collectors.joining("; "));
    }
}
