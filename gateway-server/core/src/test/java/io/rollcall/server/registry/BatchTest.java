package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.NamespaceRegistry.Pending;
import io.rollcall.server.registry.RegistryStore.Limits;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.testing.TestTenure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How decided commands are distributed among commits. Each commit has a row for each namespace and each change of a node. */
class BatchTest {
    /** So many nodes register in each of two namespaces. */
    private static final int NODES = 5;

    private final List<Decision> decisions = new ArrayList<>();

    BatchTest() {
        for (String name : List.of("alpha", "beta")) {
            NamespaceState state = NamespaceState.empty(Instant.EPOCH);
            NamespaceRegistry namespace = new NamespaceRegistry(new NamespaceName(name), state, woken -> {});
            for (int node = 1; node <= NODES; node++) {
                Decision decision = Decision.of(namespace, pending(Registrations.command(node, node)), state);
                decisions.add(decision);
                state = decision.after();
            }
        }
    }

    private static <R> Pending<R> pending(Command<R> command) {
        return new Pending<>(CallIdentity.GATEWAY, command, new CompletableFuture<>());
    }

    private static int rows(List<NamespaceChanges> changes) {
        return changes.stream()
                .mapToInt(
                        of -> 1 + of.entries().stream().mapToInt(LogEntry::rows).sum())
                .sum();
    }

    private static long bytes(List<NamespaceChanges> changes) {
        return changes.stream()
                .flatMap(of -> of.entries().stream())
                .mapToLong(LogEntry::heldBytes)
                .sum();
    }

    @Test
    void whatFits_isOneCommit() {
        int all = 2 + 2 * NODES;
        assertThat(Batch.pack(decisions, new Limits(all, Long.MAX_VALUE))).hasSize(1);
        assertThat(Batch.pack(decisions, new Limits(all - 1, Long.MAX_VALUE))).hasSize(2);
    }

    @Test
    void eachCommit_isWithinTheRows_andHasAsManyAsFit() {
        for (int most = 2; most <= 2 + 2 * NODES; most++) {
            List<Batch> batches = Batch.pack(decisions, new Limits(most, Long.MAX_VALUE));
            for (Batch batch : batches) {
                assertThat(rows(batch.changes())).isLessThanOrEqualTo(most);
            }
            for (Batch full : batches.subList(0, batches.size() - 1)) {
                // One more would be a row, and another one if it is of the next namespace.
                assertThat(rows(full.changes())).isGreaterThan(most - 2);
            }
            assertThat(batches.stream().flatMap(batch -> batch.outcomes().stream()))
                    .as("in their order")
                    .containsExactlyElementsOf(decisions.stream()
                            .map(decision -> decision.outcome().orElseThrow())
                            .toList());
        }
    }

    @Test
    void eachCommit_isWithinTheBytes_unlessItIsOneChange() {
        long each = decisions.get(1).bytes();
        for (Batch batch : Batch.pack(decisions, new Limits(100, 2 * each))) {
            assertThat(bytes(batch.changes())).isBetween(each, 2 * each);
        }
        assertThat(Batch.pack(decisions, new Limits(100, 1))).hasSize(2 * NODES);
    }

    /** Its slot may be another gateway's by now: the commit has compared only those in which it changed something. */
    @Test
    void aCommitInOneNamespace_provesNothingOfAnother() {
        NamespaceState empty = NamespaceState.empty(Instant.EPOCH);
        NamespaceRegistry other = new NamespaceRegistry(new NamespaceName("gamma"), empty, woken -> {});
        TestTenure tenure = new TestTenure(Duration.ZERO);
        other.decideBy(tenure);
        Pending<?> removal = pending(Registrations.removal(1, 1));
        decisions.add(Decision.of(other, removal, empty));

        Batch.pack(decisions, Limits.NONE).get(0).answer();
        assertThat(removal.reply()).isNotDone();
        tenure.confirmed().complete(null);
        assertThat(removal.reply()).isCompleted();
    }
}
