package io.rollcall.server.registry;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.identity.Caller;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.RegistryStore.Limits;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.testing.TestTenure;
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
import org.junit.jupiter.api.Test;

/**
 * A registry whose store several gateways share: it follows, decides when it is told so, and keeps a commit whose outcome
 * nobody knows apart from those that failed.
 *
 * <p>Planted bugs: a standby decides; its readers get an older state than they have seen; a commit in doubt is retracted at
 * once, or applied twice; a batch is larger than a commit may be.
 */
class SharedStoreTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final CallIdentity CALLER =
            new CallIdentity(new Caller.OperatorCaller(ALPHA, "admin"), "", "", "", "");

    private final SharedStore store = new SharedStore();
    private final Told told = new Told();
    private final List<String> audited = new CopyOnWriteArrayList<>();
    private Registry registry;

    /** What listeners are told, in words. */
    private static final class Told implements RegistryListener {
        private final List<String> words = new CopyOnWriteArrayList<>();

        @Override
        public void decides(NamespaceName namespace, NamespaceState state, Tenure tenure) {
            words.add("decides at " + state.revision() + " on branch "
                    + state.branches().current());
        }

        @Override
        public void standsBy(NamespaceName namespace) {
            words.add("stands by");
        }

        @Override
        public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
            words.add(entries.size() + " to " + after.revision());
        }
    }

    private final class Audited implements AuditSink {
        @Override
        public void intend(List<CommandOutcome> outcomes) {
            audited.add("intended");
        }

        @Override
        public void retract() {
            audited.add("retracted");
        }

        @Override
        public void refused(CommandOutcome outcome) {}

        @Override
        public void probe() {}
    }

    @BeforeEach
    void open() throws IOException {
        registry =
                Registry.open(store, new Audited(), List.of(ALPHA), List.of(told), Clock.systemUTC(), System::nanoTime);
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private CompletableFuture<RegisterNode.Registration> register(int node, long incarnation) {
        NodeDetails details = new NodeDetails("10.0.0.1", 5000, List.of(), Map.of());
        return registry.of(ALPHA)
                .submit(
                        CALLER,
                        new RegisterNode(
                                NodeId.of(node), details, incarnation, 0, Registrations.UNBOUNDED, Instant.EPOCH));
    }

    private static Refusal refusalOf(CompletableFuture<?> reply) throws InterruptedException {
        try {
            reply.get();
            throw new AssertionError("not refused");
        } catch (ExecutionException e) {
            return ((RefusedException) e.getCause()).refusal();
        }
    }

    private long revision() {
        return registry.of(ALPHA).state().revision();
    }

    /** Commits of another gateway: so many registrations. */
    private List<LogEntry> byAnother(int from, int count) {
        NamespaceState state = registry.of(ALPHA).state().startedAs(99);
        List<LogEntry> entries = new ArrayList<>();
        for (int node = from; node < from + count; node++) {
            Draft draft = new Draft(state);
            new RegisterNode(
                            NodeId.of(node),
                            new NodeDetails("10.0.0.2", 5000, List.of(), Map.of()),
                            1,
                            0,
                            Registrations.UNBOUNDED,
                            Instant.EPOCH)
                    .decide(draft);
            entries.addAll(draft.entries());
            state = draft.state();
        }
        return entries;
    }

    @Test
    void aStandby_refusesChanges_untilItDecides_andAgainWhenAnotherDoes() throws Exception {
        assertThat(refusalOf(register(1, 11))).isEqualTo(Refusal.STANDBY);
        store.follower().decides(0, Tenure.FOREVER);
        await().until(registry::decides);
        assertThat(register(1, 11).get().isNew()).isTrue();
        store.follower().standsBy(0);
        await().until(() -> !registry.decides());
        assertThat(refusalOf(register(1, 11))).as("a repeated one, too").isEqualTo(Refusal.STANDBY);
        assertThat(told.words).startsWith("decides at 0 on branch 7").endsWith("stands by");
    }

    @Test
    void w1_aStandby_followsWhatAnotherCommits_onceEach_andDecidesOnTopOfIt() throws Exception {
        List<LogEntry> entries = byAnother(1, 3);
        store.follower().committed(ALPHA, 99, entries);
        store.follower().committed(ALPHA, 99, entries);
        store.branch = 8;
        store.follower().decides(0, Tenure.FOREVER);
        await().until(registry::decides);
        assertThat(revision()).isEqualTo(entries.get(entries.size() - 1).revision());
        assertThat(told.words)
                .containsExactly(entries.size() + " to " + revision(), "decides at " + revision() + " on branch 8");
        assertThat(registry.of(ALPHA).state().branch()).isEqualTo(99);
        assertThat(register(4, 11).get().isNew()).isTrue();
        assertThat(registry.of(ALPHA).state().branch()).isEqualTo(8);
    }

    @Test
    void aStandbyThatCouldNotFollow_takesTheStateAsItIs() {
        List<LogEntry> missed = byAnother(1, 3);
        NamespaceState state = registry.of(ALPHA).state();
        for (LogEntry entry : missed) {
            state = entry.change().applyTo(state);
        }
        store.follower().reloaded(Map.of(ALPHA, new StoredNamespace(state, List.of())));
        await().until(() -> revision() > 0);
        assertThat(registry.of(ALPHA).state()).isEqualTo(state);
        assertThat(told.words).containsExactly("0 to " + revision());
    }

    @Test
    void aStandbyThatCouldNotFollow_tellsListenersOnlyWhatTheyDoNotKnow() {
        List<LogEntry> known = byAnother(1, 1);
        store.follower().committed(ALPHA, 99, known);
        await().until(() -> revision() > 0);
        NamespaceState old = registry.of(ALPHA).state();
        List<LogEntry> missed = byAnother(2, 2);
        NamespaceState state = old;
        for (LogEntry entry : missed) {
            state = entry.change().applyTo(state);
        }
        List<LogEntry> history = new ArrayList<>(known);
        history.addAll(missed);
        store.follower().reloaded(Map.of(ALPHA, new StoredNamespace(state, history)));
        store.follower().reloaded(Map.of(ALPHA, new StoredNamespace(old, known)));
        store.follower().standsBy(0); // comes last, so that all the others have been heard
        await().until(() -> told.words.contains("stands by"));
        assertThat(told.words)
                .containsExactly(
                        known.size() + " to " + old.revision(), missed.size() + " to " + state.revision(), "stands by");
    }

    @Test
    void w1_aReader_getsNoOlderStateThanItHasSeen() throws Exception {
        List<LogEntry> entries = byAnother(1, 2);
        long seen = entries.get(entries.size() - 1).revision();
        CompletableFuture<NamespaceState> asked = registry.of(ALPHA).stateFrom(seen);
        assertThat(asked).isNotDone();
        store.follower().committed(ALPHA, 99, entries);
        assertThat(asked.get().revision()).isEqualTo(seen);
        assertThat(refusalOf(registry.of(ALPHA).stateFrom(seen + 1)))
                .as("after three seconds")
                .isEqualTo(Refusal.STANDBY);
        store.follower().decides(0, Tenure.FOREVER);
        await().until(registry::decides);
        assertThat(registry.of(ALPHA).stateFrom(seen + 1))
                .as("there is none newer")
                .isDone();
    }

    private void decide() {
        store.follower().decides(0, Tenure.FOREVER);
        await().until(registry::decides);
    }

    private void doubt() {
        store.next.set(new CommitInDoubtException("in a test", new IOException("no answer")));
    }

    @Test
    void d2_aCommitInDoubt_isVisibleOnceItIsKnownToHaveHappened_andOnRecordAllTheWhile() throws Exception {
        decide();
        doubt();
        assertThat(refusalOf(register(1, 11))).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(refusalOf(register(2, 21)))
                .as("nothing is decided on an unknown state")
                .isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(revision()).isZero();
        store.outcome = true;
        await().until(() -> revision() > 0);
        assertThat(register(1, 11).get().isNew()).as("the caller tries again").isFalse();
        assertThat(audited).containsExactly("intended");
    }

    @Test
    void d2_aCommitInDoubt_thatDidNotHappen_isRetractedThenAlone() throws Exception {
        decide();
        doubt();
        assertThat(refusalOf(register(1, 11))).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(audited).containsExactly("intended");
        store.outcome = false;
        await().untilAsserted(() -> assertThat(audited).containsExactly("intended", "retracted"));
        assertThat(register(1, 11).get().isNew()).isTrue();
    }

    /** T2: a heartbeat would be acknowledged for a lease whose expiry may be committed. */
    @Test
    void theGatewaysOwnCommands_waitForTheOutcome() throws Exception {
        decide();
        register(1, 11).get();
        doubt();
        NodeId node = NodeId.of(1);
        CompletableFuture<?> own = registry.of(ALPHA).submit(new RemoveNode(node, 11, true, Instant.EPOCH));
        await().until(() -> audited.size() == 2);
        assertThat(refusalOf(register(2, 21))).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(own).isNotDone();
        store.outcome = true;
        own.get();
        assertThat(registry.of(ALPHA).state().node(node)).isEmpty();
    }

    /** Else the sweep would wait for it for ever. */
    @Test
    void theGatewaysOwnCommand_isRefused_onceItsCommitIsKnownNotToHaveHappened() throws Exception {
        decide();
        register(1, 11).get();
        doubt();
        CompletableFuture<?> own = registry.of(ALPHA).submit(new RemoveNode(NodeId.of(1), 11, true, Instant.EPOCH));
        await().until(() -> audited.size() == 2);
        store.outcome = false;
        assertThat(refusalOf(own)).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(registry.of(ALPHA).state().liveCount()).isEqualTo(1);
    }

    /** L1, T2: no commit would show that another gateway has taken over, and knows of a later term or session. */
    @Test
    void whatChangesNothing_isAnsweredOnceNoOtherGatewayCanHaveChangedAnything() throws Exception {
        TestTenure tenure = new TestTenure(Duration.ZERO);
        store.follower().decides(0, tenure);
        await().until(registry::decides);
        register(1, 11).get();
        int before = tenure.confirmCalls();
        CompletableFuture<?> again = register(1, 11);
        await().until(() -> tenure.confirmCalls() > before);
        CompletableFuture<?> refused =
                registry.of(ALPHA).submit(CALLER, new ReportLeader(NodeId.of(2), 21, NodeId.of(2), 1, Instant.EPOCH));
        await().until(() -> tenure.confirmCalls() > before + 1);
        assertThat(again).isNotDone();
        assertThat(refused).isNotDone();
        tenure.confirmed().completeExceptionally(NamespaceRegistry.decidedElsewhere());
        assertThat(refusalOf(again)).isEqualTo(Refusal.STANDBY);
        assertThat(refusalOf(refused)).isEqualTo(Refusal.STANDBY);
    }

    @Test
    void whatChangesNothing_isAnswered_whenTheStoreConfirmsThatThisGatewayDecides() throws Exception {
        TestTenure tenure = new TestTenure(Duration.ZERO);
        store.follower().decides(0, tenure);
        await().until(registry::decides);
        register(1, 11).get();
        CompletableFuture<RegisterNode.Registration> again = register(1, 11);
        assertThat(again).isNotDone();
        tenure.confirmed().complete(null);
        assertThat(again.get().isNew()).isFalse();
    }

    /** T2: it is split, and only its first part is in doubt. */
    @Test
    void theGatewaysOwnCommand_ofSeveralParts_waitsForTheOutcomeOfTheFirst() throws Exception {
        decide();
        for (int node = 1; node <= 6; node++) {
            register(node, 1).get();
        }
        store.limits = new Limits(4, Long.MAX_VALUE);
        List<LeaseVerdict> verdicts = registry.of(ALPHA)
                .state()
                .liveNodes()
                .map(node -> new LeaseVerdict(node.session(), LeaseVerdict.Kind.EXPIRE))
                .toList();
        doubt();
        CompletableFuture<?> own = registry.of(ALPHA).submit(new SettleLeases(verdicts, Instant.EPOCH));
        assertThat(refusalOf(register(7, 1))).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(own).isNotDone();
        store.outcome = true;
        assertThat(refusalOf(own)).isEqualTo(Refusal.STORE_UNAVAILABLE);
        assertThat(registry.of(ALPHA).state().liveCount())
                .as("the first part happened")
                .isBetween(1, 5);
    }

    @Test
    void aCommitInDoubt_thatTheStoreTellsOfFirst_isAppliedOnce() throws Exception {
        decide();
        List<LogEntry> entries = byAnother(1, 1);
        doubt();
        assertThat(refusalOf(register(1, 1))).isEqualTo(Refusal.STORE_UNAVAILABLE);
        store.follower().committed(ALPHA, 7, entries);
        await().until(() -> revision() > 0);
        long revision = revision();
        store.outcome = true;
        assertThat(await().ignoreExceptions()
                        .until(() -> register(2, 2).get(), reply -> true)
                        .isNew())
                .isTrue();
        assertThat(told.words.stream().filter(word -> word.endsWith("to " + revision)))
                .hasSize(1);
    }

    @Test
    void moreThanFitsIntoACommit_isSeveral_andACallerHasItsAnswerAfterItsOwn() throws Exception {
        decide();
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
                .submit(CALLER, new RemoveNode(NodeId.of(1), 1, true, Instant.EPOCH))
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
        assertThat(store.batches).allSatisfy(batch -> assertThat(batch.stream()
                        .flatMap(changes -> changes.entries().stream())
                        .mapToInt(LogEntry::rows)
                        .sum())
                .isLessThan(10));
    }
}
