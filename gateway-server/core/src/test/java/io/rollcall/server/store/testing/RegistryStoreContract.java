package io.rollcall.server.store.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Branches.Branch;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The contract tests that every durable store must pass. A store's test class extends this class and implements
 * {@link #open}. The tests share no state.
 */
public abstract class RegistryStoreContract {
    private final ScriptedNamespace alpha = new ScriptedNamespace("alpha");
    protected final ScriptedNamespace beta = new ScriptedNamespace("beta");
    private RegistryStore store;

    /** Opens the store under test. Repeated calls within one test must open the same store. */
    protected abstract RegistryStore open() throws IOException;

    @BeforeEach
    void openFirst() throws IOException {
        openAndStartBranch();
    }

    /**
     * Opens the store, and assigns its current history branch (comparable to a PostgreSQL timeline) to the test
     * namespaces. Subsequent changes to those namespaces belong to that branch.
     */
    private void openAndStartBranch() throws IOException {
        store = open();
        alpha.startAs(branchOf(alpha));
        beta.startAs(branchOf(beta));
    }

    private long branchOf(ScriptedNamespace namespace) {
        return store.branch(store.slot(namespace.name()));
    }

    @AfterEach
    void closeLast() {
        store.close();
    }

    /** Closes and reopens the store to simulate a gateway restart. */
    private void reopen() throws IOException {
        store.close();
        openAndStartBranch();
    }

    /**
     * Commits a batch as a gateway does. If the changes to a namespace exceed the store's limits, those changes are
     * split into several commits. The changes to all other namespaces are committed together.
     */
    private void commit(List<NamespaceChanges> batch) throws IOException {
        List<NamespaceChanges> whole = new ArrayList<>();
        for (NamespaceChanges changes : batch) {
            ScriptedNamespace script = changes.namespace().equals(alpha.name()) ? alpha : beta;
            List<NamespaceChanges> parts = script.split(store.limits(), changes);
            if (parts.size() == 1) {
                whole.add(changes);
            } else {
                for (NamespaceChanges part : parts) {
                    store.commit(List.of(part));
                }
            }
        }
        if (!whole.isEmpty()) {
            store.commit(whole);
        }
    }

    @Test
    void aNewStore_isEmpty_andHasAnId() throws IOException {
        assertThat(store.load()).isEmpty();
        assertThat(store.registryId()).matches("[0-9a-f]{16}");
    }

    @Test
    void theRegistryId_isStable() throws IOException {
        String id = store.registryId();
        reopen();
        assertThat(store.registryId()).isEqualTo(id);
    }

    @Test
    void d1_committedChanges_surviveAReopen() throws IOException {
        commit(List.of(alpha.register(1, 11).register(2, 21).lead(1, 7).take()));
        commit(List.of(alpha.register(2, 22).remove(1).raiseEpoch().take()));
        reopen();
        assertThat(stateOf(alpha)).isEqualTo(alpha.state());
    }

    @Test
    void d1_randomBatches_surviveAReopen() throws IOException {
        int seeds = Boolean.getBoolean("rollcall.all") ? 20 : 4;
        for (int seed = 1; seed <= seeds; seed++) {
            Random random = new Random(seed);
            for (int batch = 0; batch < 10; batch++) {
                List<NamespaceChanges> changes = new ArrayList<>();
                changes.add(alpha.changeAtRandom(random, 1 + random.nextInt(20)).take());
                if (random.nextBoolean()) {
                    changes.add(
                            beta.changeAtRandom(random, 1 + random.nextInt(5)).take());
                }
                commit(changes);
            }
            reopen();
            assertThat(stateOf(alpha)).as("seed %d", seed).isEqualTo(alpha.state());
            assertThat(stateOf(beta)).as("seed %d", seed).isEqualTo(beta.state());
        }
    }

    @Test
    void i1_namespaces_doNotMix() throws IOException {
        commit(List.of(alpha.register(1, 11).take(), beta.register(1, 12).take()));
        commit(List.of(beta.remove(1).take()));
        reopen();
        assertThat(stateOf(alpha)).isEqualTo(alpha.state());
        assertThat(stateOf(beta)).isEqualTo(beta.state());
        assertThat(store.load()).hasSize(2);
    }

    @Test
    void i1_anErasure_leavesOnlyTheRevision_andLaterChangesStartANewHistory() throws IOException {
        commit(List.of(
                alpha.register(1, 11).register(1, 12).lead(1, 7).take(),
                beta.register(1, 13).take()));
        store.commit(List.of(alpha.erase()));
        assertThat(stateOf(alpha)).isEqualTo(alpha.state());
        assertThat(loaded(alpha).history()).isEmpty();

        NamespaceChanges successor = alpha.register(2, 21).take();
        commit(List.of(successor));
        reopen();
        assertThat(stateOf(alpha)).isEqualTo(alpha.state());
        assertThat(loaded(alpha).history()).isEqualTo(successor.entries());
        assertThat(stateOf(beta)).isEqualTo(beta.state());
        assertThat(loaded(beta).history()).hasSize(1);
    }

    @Test
    void aForgottenNamespace_leavesNothing_andCanBeStoredAgain() throws IOException {
        commit(List.of(alpha.register(1, 11).take(), beta.register(1, 13).take()));
        store.commit(List.of(alpha.erase()));
        store.forget(alpha.name());
        assertThat(store.load()).containsOnlyKeys(beta.name());

        ScriptedNamespace successor = new ScriptedNamespace("alpha").startAs(branchOf(alpha));
        store.commit(List.of(successor.register(2, 21).take()));
        reopen();
        assertThat(stateOf(successor).nodes()).isEqualTo(successor.state().nodes());
        assertThat(stateOf(beta)).isEqualTo(beta.state());
    }

    @Test
    void w1_theHistory_leadsToTheState_withoutAGap() throws IOException {
        List<LogEntry> committed = new ArrayList<>();
        Random random = new Random(4);
        for (int batch = 0; batch < 20; batch++) {
            NamespaceChanges changes = alpha.changeAtRandom(random, 7).take();
            committed.addAll(changes.entries());
            commit(List.of(changes));
            if (batch == 10) {
                reopen();
            }
        }
        assertThat(loaded(alpha).history()).isEqualTo(committed);
    }

    @Test
    void theHistory_sharesUnchangedNodeInstancesWithTheState() throws IOException {
        commit(List.of(alpha.register(1, 11).register(2, 21).register(1, 12).take()));
        reopen();
        StoredNamespace loaded = loaded(alpha);
        assertThat(loaded.history().get(1).change())
                .isInstanceOfSatisfying(
                        Change.NodeChanged.class,
                        second -> assertThat(second.node())
                                .isSameAs(loaded.state().nodes().get(NodeId.of(2))));
        assertThat(loaded.history().get(0).change())
                .isInstanceOfSatisfying(
                        Change.NodeChanged.class,
                        first -> assertThat(first.node())
                                .isNotEqualTo(loaded.state().nodes().get(NodeId.of(1))));
    }

    @Test
    void w1_theHistory_retainsExactlyTheEntryLimit() throws IOException {
        List<LogEntry> committed = new ArrayList<>();
        int total = RegistryStore.RETAINED_ENTRIES + RegistryStore.RETAINED_ENTRIES / 2;
        for (int entry = 1; entry <= total; entry += 64) {
            for (int i = 0; i < 64; i++) {
                alpha.register(1 + i % 8, entry + i);
            }
            NamespaceChanges changes = alpha.take();
            committed.addAll(changes.entries());
            commit(List.of(changes));
        }
        reopen();
        List<LogEntry> retained = loaded(alpha).history();
        assertThat(retained).hasSize(RegistryStore.RETAINED_ENTRIES);
        assertThat(retained).isEqualTo(committed.subList(committed.size() - retained.size(), committed.size()));
    }

    /**
     * Verifies that the history is limited in bytes as well as in entries. Without the byte limit, frequent changes to
     * one large node could use 64 MiB in memory and on disk.
     */
    @Test
    void w1_theHistory_isBoundedByItsSize_alsoAcrossARestart() throws IOException {
        int size = 256 << 10;
        int enough = (int) (RegistryStore.RETAINED_BYTES / size) + 10;
        for (int entry = 1; entry <= enough; entry++) {
            commit(List.of(alpha.registerLarge(1, entry, size).take()));
            if (entry == enough / 2) {
                reopen();
            }
        }
        reopen();
        List<LogEntry> retained = loaded(alpha).history();
        assertThat(retained.stream().mapToLong(LogEntry::estimatedBytes).sum())
                .isBetween(RegistryStore.RETAINED_BYTES / 2, RegistryStore.RETAINED_BYTES);
        assertThat(retained.getLast().revision()).isEqualTo(alpha.state().revision());
    }

    @Test
    void w1_eachOpen_startsABranch_thatIsStoredWithItsFirstChange() throws IOException {
        long first = branchOf(alpha);
        assertThat(first).isNotZero();
        commit(List.of(alpha.startAs(first).register(1, 1).take()));
        commit(List.of(alpha.register(1, 2).take()));
        reopen();
        long second = branchOf(alpha);
        assertThat(second).isNotEqualTo(first);
        commit(List.of(alpha.startAs(second).register(1, 3).take()));
        reopen();
        assertThat(branches(alpha)).isEqualTo(alpha.state().branches().oldestFirst());
        assertThat(branches(alpha).getFirst()).isEqualTo(new Branch(first, 1));
        assertThat(branches(alpha)).hasSize(2);
    }

    @Test
    void w1_branchesOutsideTheRetainedHistory_areDropped() throws IOException {
        commit(List.of(alpha.register(1, 1).take()));
        reopen();
        long second = branchOf(alpha);
        commit(List.of(alpha.register(1, 2).take()));
        for (int entry = 0; entry < RegistryStore.RETAINED_ENTRIES; entry++) {
            alpha.raiseEpoch();
        }
        commit(List.of(alpha.take()));
        reopen();
        long third = branchOf(alpha);
        commit(List.of(alpha.raiseEpoch().take()));
        reopen();
        assertThat(branches(alpha))
                .isEqualTo(List.of(new Branch(second, 2), new Branch(third, RegistryStore.RETAINED_ENTRIES + 3)));
    }

    private List<Branch> branches(ScriptedNamespace namespace) throws IOException {
        return stateOf(namespace).branches().oldestFirst();
    }

    @Test
    void d1_changesBeyondTheCommitLimits_surviveAReopen() throws IOException {
        for (int node = 1; node <= 129; node++) {
            alpha.register(node, 1);
        }
        commit(List.of(alpha.take()));
        for (int node = 1; node <= 129; node++) {
            alpha.registerLarge(node, 2, 13_000); // 1.6 MiB in total
        }
        commit(List.of(alpha.take(), beta.register(1, 1).take()));
        reopen();
        assertThat(stateOf(alpha)).isEqualTo(alpha.state());
        assertThat(stateOf(beta)).isEqualTo(beta.state());
    }

    @Test
    void severalChangesToOneNodeInABatch_storeTheLast() throws IOException {
        commit(List.of(
                alpha.register(1, 11).remove(1).register(1, 12).register(1, 13).take()));
        reopen();
        assertThat(stateOf(alpha)).isEqualTo(alpha.state());
    }

    @Test
    void t2_endedSessions_areStored_evenForRemovedNodes() throws IOException {
        for (int session = 1; session <= 40; session++) {
            alpha.register(1, session);
        }
        commit(List.of(alpha.register(2, 1).remove(2).remove(1).take()));
        reopen();
        assertThat(stateOf(alpha).endedSessions()).isEqualTo(alpha.state().endedSessions());
    }

    @Test
    void aProbe_changesNothing() throws IOException {
        commit(List.of(alpha.register(1, 11).take()));
        store.probe();
        reopen();
        store.probe();
        assertThat(stateOf(alpha)).isEqualTo(alpha.state());
    }

    /** Returns the stored state as a gateway would see it right after becoming the namespace's owner. */
    private NamespaceState stateOf(ScriptedNamespace namespace) throws IOException {
        return loaded(namespace).state().startedAs(branchOf(namespace));
    }

    private StoredNamespace loaded(ScriptedNamespace namespace) throws IOException {
        StoredNamespace stored = store.load().get(namespace.name());
        if (stored == null) {
            throw new AssertionError("nothing is stored for " + namespace.name());
        }
        return stored;
    }
}
