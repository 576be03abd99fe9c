package io.rollcall.server.registry;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.RegistryStore.Limits;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.testing.TestOwnership;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a registry whose store is shared by several gateways. The registry must apply other gateways' commits, and must
 * accept changes only while its gateway is the owner. If a commit's outcome is unknown ("in doubt"), the registry must
 * not assume that the commit failed.
 */
class SharedStoreTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final CallIdentity CALLER =
            new CallIdentity(new Caller.OperatorCaller(ALPHA, "admin"), "", "", "", "");

    private final SharedStore store = new SharedStore();
    private final RecordingListener listener = new RecordingListener();
    private final List<String> audited = new CopyOnWriteArrayList<>();
    private Registry registry;

    /** Records each listener callback as a string. */
    private static final class RecordingListener implements RegistryListener {
        private final List<String> events = new CopyOnWriteArrayList<>();

        @Override
        public void promoted(NamespaceName namespace, NamespaceState state, Ownership ownership) {
            events.add("promoted at " + state.revision() + " on branch "
                    + state.branches().current());
        }

        @Override
        public void demoted(NamespaceName namespace) {
            events.add("demoted");
        }

        @Override
        public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
            events.add(entries.size() + " to " + after.revision());
        }
    }

    private final class RecordingAuditSink implements AuditSink {
        @Override
        public void recordIntent(List<CommandOutcome> outcomes) {
            audited.add("intended");
        }

        @Override
        public void retract() {
            audited.add("retracted");
        }

        @Override
        public void recordRefusal(CommandOutcome outcome) {}

        @Override
        public void probe() {}
    }

    @BeforeEach
    void open() throws IOException {
        registry = Registry.open(
                store,
                new RecordingAuditSink(),
                List.of(ALPHA),
                List.of(listener),
                Clock.systemUTC(),
                System::nanoTime);
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private CompletableFuture<RegisterNode.Registration> register(int node, long incarnation) {
        NodeDetails details = new NodeDetails("10.0.0.1", 5000, List.of(), Map.of());
        return registry.of(ALPHA).submit(CALLER, Registrations.command(node, incarnation, details));
    }

    private static Refusal refusalOf(CompletableFuture<?> reply) throws InterruptedException {
        try {
            reply.get();
            throw new AssertionError("the command succeeded, but should have been refused");
        } catch (ExecutionException e) {
            return ((RefusedException) e.getCause()).refusal();
        }
    }

    private long revision() {
        return registry.of(ALPHA).state().revision();
    }

    /**
     * Returns the log entries that another gateway would commit when registering {@code count} nodes, starting with id
     * {@code from}.
     */
    private List<LogEntry> entriesFromAnotherGateway(int from, int count) {
        NamespaceState state = registry.of(ALPHA).state().startedAs(99);
        List<LogEntry> entries = new ArrayList<>();
        for (int node = from; node < from + count; node++) {
            Draft draft = new Draft(state);
            Registrations.command(node, 1, new NodeDetails("10.0.0.2", 5000, List.of(), Map.of()))
                    .decide(draft);
            entries.addAll(draft.entries());
            state = draft.state();
        }
        return entries;
    }

    @Test
    void changes_areRefusedBeforePromotion_andAfterDemotion() throws Exception {
        assertThat(refusalOf(register(1, 11))).isEqualTo(Refusal.NOT_OWNER);
        store.follower().promoted(0, Ownership.PERMANENT);
        await().until(registry::ownsAnySlot);
        assertThat(register(1, 11).get().isNew()).isTrue();
        store.follower().demoted(0).get();
        assertThat(registry.ownsAnySlot()).isFalse();
        assertThat(refusalOf(register(1, 11))).as("a retry is refused too").isEqualTo(Refusal.NOT_OWNER);
        assertThat(listener.events).startsWith("promoted at 0 on branch 7").endsWith("demoted");
    }

    @Test
    void w1_aStandby_appliesEachRemoteCommitOnce_andBuildsOnItAfterPromotion() throws Exception {
        List<LogEntry> entries = entriesFromAnotherGateway(1, 3);
        store.follower().committed(ALPHA, 99, entries);
        store.follower().committed(ALPHA, 99, entries);
        store.branch = 8;
        store.follower().promoted(0, Ownership.PERMANENT);
        await().until(registry::ownsAnySlot);
        assertThat(revision()).isEqualTo(entries.getLast().revision());
        assertThat(listener.events)
                .containsExactly(entries.size() + " to " + revision(), "promoted at " + revision() + " on branch 8");
        assertThat(registry.of(ALPHA).state().branch()).isEqualTo(99);
        assertThat(register(4, 11).get().isNew()).isTrue();
        assertThat(registry.of(ALPHA).state().branch()).isEqualTo(8);
    }

    @Test
    void aStandbyThatMissedChanges_adoptsTheReloadedState() {
        List<LogEntry> missed = entriesFromAnotherGateway(1, 3);
        NamespaceState state = registry.of(ALPHA).state();
        for (LogEntry entry : missed) {
            state = entry.change().applyTo(state);
        }
        store.follower().reloaded(Map.of(ALPHA, new StoredNamespace(state, List.of())));
        await().until(() -> !listener.events.isEmpty()); // Listeners are notified after the state is published.
        assertThat(registry.of(ALPHA).state()).isEqualTo(state);
        assertThat(listener.events).containsExactly("0 to " + revision());
    }

    @Test
    void aStandbyThatMissedChanges_notifiesListenersOnlyOfNewEntries() {
        List<LogEntry> known = entriesFromAnotherGateway(1, 1);
        store.follower().committed(ALPHA, 99, known);
        await().until(() -> revision() > 0);
        NamespaceState old = registry.of(ALPHA).state();
        List<LogEntry> missed = entriesFromAnotherGateway(2, 2);
        NamespaceState state = old;
        for (LogEntry entry : missed) {
            state = entry.change().applyTo(state);
        }
        List<LogEntry> history = new ArrayList<>(known);
        history.addAll(missed);
        store.follower().reloaded(Map.of(ALPHA, new StoredNamespace(state, history)));
        store.follower().reloaded(Map.of(ALPHA, new StoredNamespace(old, known)));
        // Store events are handled in order. Once the listener has seen the loss of ownership triggered below, both
        // reloads have been handled.
        store.follower().demoted(0);
        await().until(() -> listener.events.contains("demoted"));
        assertThat(listener.events)
                .containsExactly(
                        known.size() + " to " + old.revision(), missed.size() + " to " + state.revision(), "demoted");
    }

    @Test
    @Tag("e2e")
    void w1_aReader_neverGetsAnOlderStateThanItHasSeen() throws Exception {
        List<LogEntry> entries = entriesFromAnotherGateway(1, 2);
        long seen = entries.getLast().revision();
        // The clock of this registry does not advance, so the read cannot time out before the commit arrives.
        SharedStore standbyStore = new SharedStore();
        SteppedRegistry standby =
                new SteppedRegistry(standbyStore, new RecordingAuditSink(), List.of(ALPHA), List.of(), () -> 0);
        CompletableFuture<NamespaceState> read =
                standby.registry().of(ALPHA).barrier().catchUp(seen);
        assertThat(read).isNotDone();
        standbyStore.follower().committed(ALPHA, 99, entries);
        standby.turn();
        assertThat(read.get().revision()).isEqualTo(seen);

        store.follower().committed(ALPHA, 99, entries);
        assertThat(refusalOf(registry.of(ALPHA).barrier().catchUp(seen + 1)))
                .as("a read fails if its revision is not reached within three seconds")
                .isEqualTo(Refusal.NOT_OWNER);
        store.follower().promoted(0, Ownership.PERMANENT);
        await().until(registry::ownsAnySlot);
        assertThat(registry.of(ALPHA).barrier().catchUp(seen + 1))
                .as("the owner has the latest state and does not wait")
                .isDone();
    }

    private void promote() {
        store.follower().promoted(0, Ownership.PERMANENT);
        await().until(registry::ownsAnySlot);
    }

    @Test
    void aCommitDuringAHandover_isRefused_butIsNoOutageOfTheStore() throws Exception {
        promote();
        store.failsProbes = true; // A successful probe could end an outage before the test has seen it.

        store.nextFailure.set(new OwnershipLostException("in a test"));
        assertThat(refusalOf(register(1, 11))).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(audited).containsExactly("intended", "retracted");
        assertThat(revision()).isZero();
        assertThat(registry.storeHealth().isWritable()).isTrue();

        store.nextFailure.set(new IOException("in a test"));
        assertThat(refusalOf(register(1, 11))).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(registry.storeHealth().isWritable()).isFalse();
    }

    private void makeNextCommitInDoubt() {
        store.nextFailure.set(new CommitInDoubtException("in a test", new IOException("no response")));
    }

    @Test
    void d2_anInDoubtCommit_becomesVisibleOnceItIsKnownToHaveSucceeded_andIsNeverRetracted() throws Exception {
        promote();
        makeNextCommitInDoubt();
        assertThat(refusalOf(register(1, 11))).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(refusalOf(register(2, 21)))
                .as("commands are refused while a commit is in doubt")
                .isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(revision()).isZero();
        store.outcome = true;
        await().until(() -> revision() > 0);
        assertThat(register(1, 11).get().isNew())
                .as("the caller's retry finds the committed session")
                .isFalse();
        assertThat(audited).containsExactly("intended");
    }

    @Test
    void d2_anInDoubtCommit_isRetractedOnlyOnceItIsKnownToHaveFailed() throws Exception {
        promote();
        makeNextCommitInDoubt();
        assertThat(refusalOf(register(1, 11))).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(audited).containsExactly("intended");
        store.outcome = false;
        await().untilAsserted(() -> assertThat(audited).containsExactly("intended", "retracted"));
        assertThat(register(1, 11).get().isNew()).isTrue();
    }

    /**
     * Verifies that a command submitted by the gateway itself, such as a lease expiry, stays pending while the outcome
     * of its commit is unknown. If an expiry were reported as failed too early, the gateway could acknowledge a
     * heartbeat for a session whose expiry was in fact committed (T2).
     */
    @Test
    void anInternalCommand_waitsForTheOutcomeOfItsInDoubtCommit() throws Exception {
        promote();
        register(1, 11).get();
        makeNextCommitInDoubt();
        NodeId node = NodeId.of(1);
        CompletableFuture<?> internal =
                registry.of(ALPHA).submit(new RemoveNode(node, 11, RemoveNode.Kind.EVICTION, "", Instant.EPOCH));
        await().until(() -> audited.size() == 2);
        assertThat(refusalOf(register(2, 21))).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(internal).isNotDone();
        store.outcome = true;
        internal.get();
        assertThat(registry.of(ALPHA).state().node(node)).isEmpty();
    }

    /**
     * The periodic lease check submits commands and waits for their results. Verifies that such a command is refused
     * once its commit is known to have failed, even if the outcome was unknown at first. Without that refusal, the
     * lease check would wait forever.
     */
    @Test
    void anInternalCommand_isRefused_onceItsCommitIsKnownToHaveFailed() throws Exception {
        promote();
        register(1, 11).get();
        makeNextCommitInDoubt();
        CompletableFuture<?> internal = registry.of(ALPHA)
                .submit(new RemoveNode(NodeId.of(1), 11, RemoveNode.Kind.EVICTION, "", Instant.EPOCH));
        await().until(() -> audited.size() == 2);
        store.outcome = false;
        assertThat(refusalOf(internal)).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(registry.of(ALPHA).state().liveCount()).isEqualTo(1);
    }

    /**
     * Verifies that a command that changes nothing is refused if the gateway has lost ownership. The new owner may
     * already have recorded a later term or session (L1, T2). Because the command needs no commit, only an explicit
     * ownership check can detect the takeover.
     */
    @Test
    void aCommandThatChangesNothing_isRefused_ifOwnershipCannotBeConfirmed() throws Exception {
        TestOwnership ownership = new TestOwnership(Duration.ZERO);
        store.follower().promoted(0, ownership);
        await().until(registry::ownsAnySlot);
        register(1, 11).get();
        int before = ownership.confirmCalls();
        CompletableFuture<?> retry = register(1, 11);
        await().until(() -> ownership.confirmCalls() > before);
        CompletableFuture<?> refused = registry.of(ALPHA)
                .submit(CALLER, new ReportLeader(NodeId.of(2), 21, NodeId.of(2), 1, Instant.EPOCH, false));
        await().until(() -> ownership.confirmCalls() > before + 1);
        assertThat(retry).isNotDone();
        assertThat(refused).isNotDone();
        ownership.confirmed().completeExceptionally(NamespaceRegistry.notOwner());
        assertThat(refusalOf(retry)).isEqualTo(Refusal.NOT_OWNER);
        assertThat(refusalOf(refused)).isEqualTo(Refusal.NOT_OWNER);
    }

    @Test
    void aCommandThatChangesNothing_completes_onceOwnershipIsConfirmed() throws Exception {
        TestOwnership ownership = new TestOwnership(Duration.ZERO);
        store.follower().promoted(0, ownership);
        await().until(registry::ownsAnySlot);
        register(1, 11).get();
        CompletableFuture<RegisterNode.Registration> retry = register(1, 11);
        assertThat(retry).isNotDone();
        ownership.confirmed().complete(null);
        assertThat(retry.get().isNew()).isFalse();
    }

    /**
     * A large command, such as one that expires many leases, can be split across several commits. Verifies that the
     * command stays pending until the outcome of the first commit is known (T2).
     */
    @Test
    void aSplitInternalCommand_waitsForTheOutcomeOfItsFirstPart() throws Exception {
        promote();
        for (int node = 1; node <= 6; node++) {
            register(node, 1).get();
        }
        store.limits = new Limits(4, Long.MAX_VALUE);
        List<LeaseVerdict> verdicts = registry.of(ALPHA)
                .state()
                .liveNodes()
                .map(node -> new LeaseVerdict(node.session(), LeaseVerdict.Kind.EXPIRE))
                .toList();
        makeNextCommitInDoubt();
        CompletableFuture<?> internal = registry.of(ALPHA).submit(new ApplyLeaseVerdicts(verdicts, Instant.EPOCH));
        assertThat(refusalOf(register(7, 1))).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(internal).isNotDone();
        store.outcome = true;
        assertThat(refusalOf(internal)).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(registry.of(ALPHA).state().liveCount())
                .as("only the first part was committed")
                .isBetween(1, 5);
    }

    @Test
    void anInDoubtCommit_thatTheStoreReportsBeforeItIsResolved_isAppliedOnce() throws Exception {
        promote();
        List<LogEntry> entries = entriesFromAnotherGateway(1, 1);
        makeNextCommitInDoubt();
        assertThat(refusalOf(register(1, 1))).isEqualTo(Refusal.STORE_UNAVAILABLE);
        store.follower().committed(ALPHA, 7, entries);
        await().until(() -> revision() > 0);
        long revision = revision();
        store.outcome = true;
        assertThat(await().ignoreExceptions()
                        .until(() -> register(2, 2).get(), _ -> true)
                        .isNew())
                .isTrue();
        assertThat(listener.events.stream().filter(event -> event.endsWith("to " + revision)))
                .hasSize(1);
    }

    @Test
    void changesBeyondTheCommitLimit_areSplit_andEveryCallerGetsAReply() throws Exception {
        promote();
        List<CompletableFuture<?>> replies = new ArrayList<>();
        for (int node = 1; node <= 64; node++) {
            replies.add(register(node, 1));
        }
        for (CompletableFuture<?> reply : replies) {
            reply.get();
        }
        store.limits = new Limits(10, Long.MAX_VALUE);
        store.batches.clear();
        long before = revision();
        registry.of(ALPHA)
                .submit(CALLER, new RemoveNode(NodeId.of(1), 1, RemoveNode.Kind.EVICTION, "", Instant.EPOCH))
                .get();
        registry.of(ALPHA)
                .submit(CALLER, new ResetBootstrap(true, 0, "a test", Instant.EPOCH))
                .get();
        assertThat(revision()).isGreaterThan(before);
        for (int node = 1; node <= 64; node++) {
            replies.add(register(node, 2));
        }
        for (CompletableFuture<?> reply : replies) {
            reply.get();
        }
        assertThat(store.batches)
                .isNotEmpty()
                .allSatisfy(batch -> assertThat(batch.stream()
                                .flatMap(changes -> changes.entries().stream())
                                .mapToInt(LogEntry::rows)
                                .sum())
                        .isLessThan(10));
    }
}
