package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceRegistry.Pending;
import io.rollcall.server.registry.RegistryStore.Limits;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.testing.TestOwnership;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests how the changes of several commands are packed into size-limited commits. A commit writes one store row per
 * namespace and one row per node change.
 */
class BatchTest {
    /** The number of nodes that register in each of the two namespaces. */
    private static final int NODES = 5;

    private final List<Decision> decisions = new ArrayList<>();

    BatchTest() {
        for (String name : List.of("alpha", "beta")) {
            NamespaceState state = NamespaceState.empty(Instant.EPOCH);
            NamespaceRegistry namespace =
                    new NamespaceRegistry(new NamespaceName(name), state, _ -> {}, ReadBarrier.Timeout.THREE_SECONDS);
            for (int node = 1; node <= NODES; node++) {
                Decision decision =
                        Decision.of(namespace, pending(Registrations.command(node, node)), state, Instant.EPOCH);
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
                .mapToInt(namespaceChanges -> 1
                        + namespaceChanges.entries().stream()
                                .mapToInt(LogEntry::rows)
                                .sum())
                .sum();
    }

    private static long bytes(List<NamespaceChanges> changes) {
        return changes.stream()
                .flatMap(namespaceChanges -> namespaceChanges.entries().stream())
                .mapToLong(LogEntry::estimatedBytes)
                .sum();
    }

    @Test
    void decisionsWithinTheLimits_formOneCommit() {
        int totalRows = 2 + 2 * NODES;
        assertThat(Batch.pack(decisions, new Limits(totalRows, Long.MAX_VALUE))).hasSize(1);
        assertThat(Batch.pack(decisions, new Limits(totalRows - 1, Long.MAX_VALUE)))
                .hasSize(2);
    }

    @Test
    void eachCommit_isFilledUpToTheRowLimit() {
        for (int maxRows = 2; maxRows <= 2 + 2 * NODES; maxRows++) {
            List<Batch> batches = Batch.pack(decisions, new Limits(maxRows, Long.MAX_VALUE));
            for (Batch batch : batches) {
                assertThat(rows(batch.changes())).isLessThanOrEqualTo(maxRows);
            }
            for (Batch full : batches.subList(0, batches.size() - 1)) {
                // A full batch may be one row short of the limit, because the first change to a namespace needs two
                // rows: one for the node and one for the namespace.
                assertThat(rows(full.changes())).isGreaterThan(maxRows - 2);
            }
            assertThat(batches.stream().flatMap(batch -> batch.outcomes().stream()))
                    .as("outcomes keep their order")
                    .containsExactlyElementsOf(decisions.stream()
                            .map(decision -> decision.outcome().orElseThrow())
                            .toList());
        }
    }

    @Test
    void eachCommit_staysWithinTheByteLimit_unlessItHasOnlyOneChange() {
        long bytesPerDecision = decisions.get(1).bytes();
        for (Batch batch : Batch.pack(decisions, new Limits(100, 2 * bytesPerDecision))) {
            assertThat(bytes(batch.changes())).isBetween(bytesPerDecision, 2 * bytesPerDecision);
        }
        assertThat(Batch.pack(decisions, new Limits(100, 1))).hasSize(2 * NODES);
    }

    /**
     * Verifies that a command that changes nothing gets a reply only after the gateway has confirmed ownership of the
     * namespace. The confirmation is needed even if the same batch commits changes to other namespaces, because a
     * commit proves ownership only of the changed namespaces.
     */
    @Test
    void aCommitInOneNamespace_doesNotConfirmOwnershipOfAnother() {
        NamespaceState empty = NamespaceState.empty(Instant.EPOCH);
        NamespaceRegistry other =
                new NamespaceRegistry(new NamespaceName("gamma"), empty, _ -> {}, ReadBarrier.Timeout.THREE_SECONDS);
        TestOwnership ownership = new TestOwnership(Duration.ZERO);
        other.setOwnership(ownership);
        Pending<?> removal = pending(Registrations.removal(1, 1));
        decisions.add(Decision.of(other, removal, empty, Instant.EPOCH));

        Batch.pack(decisions, Limits.NONE).getFirst().reply();
        assertThat(removal.reply()).isNotDone();
        ownership.confirmed().complete(null);
        assertThat(removal.reply()).isCompleted();
    }
}
