package io.rollcall.server.registry.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.testing.FakeFreshness;
import io.rollcall.server.testing.ManualScheduler;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the messages that watchers receive. The test controls the history, the executor and the clock. */
class FeedTest {
    private static final int MAX_ENTRIES = 16;
    private static final long MAX_BYTES = Long.MAX_VALUE;
    private static final int MAX_WATCHERS = 3;
    private static final Duration IDLE = Duration.ofSeconds(15);
    private static final String REGISTRY = "registry-1";

    private final QueueingExecutor pool = new QueueingExecutor();
    private final TestTicker ticker = new TestTicker();
    private final WatchThreads threads = new WatchThreads(pool, new ManualScheduler(ticker), ticker);
    private final Feed feed = new Feed(MAX_ENTRIES, MAX_BYTES, _ -> MAX_WATCHERS, new Tenants(), IDLE, threads);
    private final FeedNamespaceFixture alpha = new FeedNamespaceFixture(feed);

    private Subscription watch(ResumePoint from, RecordingSink sink) {
        Subscription subscription = feed.subscribe(FeedNamespaceFixture.NAME, from, sink);
        subscription.wake();
        pool.runAll();
        return subscription;
    }

    private RecordingSink watch(ResumePoint from) {
        RecordingSink sink = new RecordingSink();
        watch(from, sink);
        return sink;
    }

    private ResumePoint after(long revision) {
        return ResumePoint.resume(revision, REGISTRY, alpha.revision(), REGISTRY);
    }

    private static List<Long> range(long after, long to) {
        return LongStream.rangeClosed(after + 1, to).boxed().toList();
    }

    /**
     * Makes enough changes for the history's ring buffer to wrap around three times. Verifies that a watcher that
     * resumes at any revision receives either all later changes or a resync.
     */
    @Test
    void w1_resumingAtAnyRevision_deliversExactlyTheLaterChanges_orAResync() {
        long last = 50;
        alpha.change((int) last);
        for (long seen = 0; seen <= last; seen++) {
            RecordingSink sink = new RecordingSink();
            Subscription subscription = watch(after(seen), sink);
            if (seen < last - MAX_ENTRIES) {
                assertThat(sink.messages)
                        .containsExactly(
                                "resync at 50: the changes after revision " + seen + " have been compacted",
                                "snapshot at 50: 3 nodes, part",
                                "snapshot at 50: 3 nodes, part",
                                "snapshot at 50: 1 nodes, complete");
            } else {
                assertThat(sink.revisions).isEqualTo(range(seen, last));
            }
            subscription.stop();
        }
    }

    /** The store retains the latest changes, so that watchers can resume after a restart without a snapshot. */
    @Test
    void w1_afterARestart_aWatcherCanResumeFromRetainedChanges() {
        alpha.change(8);
        Feed restarted = new Feed(MAX_ENTRIES, MAX_BYTES, _ -> MAX_WATCHERS, new Tenants(), IDLE, threads);
        alpha.restoreInto(restarted, 5);
        for (long seen = 0; seen <= 8; seen++) {
            RecordingSink sink = new RecordingSink();
            Subscription subscription = restarted.subscribe(FeedNamespaceFixture.NAME, after(seen), sink);
            subscription.wake();
            pool.runAll();
            if (seen < 3) {
                assertThat(sink.messages.getFirst())
                        .isEqualTo("resync at 8: the changes after revision " + seen + " have been compacted");
            } else {
                assertThat(sink.revisions).isEqualTo(range(seen, 8));
            }
            subscription.stop();
        }
    }

    /**
     * A gateway that becomes a namespace's owner starts a new branch of the revision history (like a PostgreSQL
     * timeline). Watchers must learn the new branch's id even before the first change is made on that branch.
     */
    @Test
    void w1_afterPromotion_watchersSeeTheNewBranch() {
        alpha.change(2);
        feed.promoted(FeedNamespaceFixture.NAME, alpha.state().startedAs(8), Ownership.PERMANENT);
        assertThat(feed.of(FeedNamespaceFixture.NAME).state().branches().current())
                .isEqualTo(8);
    }

    /**
     * Verifies that an Error thrown while sending to a watcher is caught. An uncaught Error would terminate the pool
     * thread and leave the stream hanging forever.
     */
    @Test
    void anError_closesOnlyTheAffectedStream_withAReason() {
        RecordingSink broken = new RecordingSink();
        broken.failure = new StackOverflowError("simulated failure");
        RecordingSink starved = new RecordingSink();
        starved.failure = new OutOfMemoryError("Cannot reserve 4194304 bytes of direct buffer memory");
        RecordingSink healthy = new RecordingSink();
        alpha.change(1);
        watch(after(0), broken);
        watch(after(0), starved);
        watch(after(0), healthy);

        assertThat(broken.messages).singleElement().asString().contains("INTERNAL");
        assertThat(starved.messages).singleElement().asString().contains("OUT_OF_MEMORY");
        assertThat(healthy.messages).containsExactly("changes to 1");
        assertThat(watch(after(1)).messages)
                .as("the failed streams released their quota")
                .hasSize(1);
    }

    @Test
    void repeatedWakeUps_areCoalescedIntoOneTask() {
        RecordingSink sink = new RecordingSink();
        Subscription subscription = feed.subscribe(FeedNamespaceFixture.NAME, ResumePoint.snapshot(), sink);
        subscription.wake();
        subscription.wake();
        assertThat(pool.pendingTasks()).isEqualTo(1);
        pool.runAll();
        subscription.wake();
        assertThat(pool.pendingTasks())
                .as("a later wake-up schedules a new task")
                .isEqualTo(1);
        pool.runAll();
        assertThat(sink.messages).hasSize(1);
    }

    @Test
    void w1_anUpToDateWatcher_getsProgressImmediately() {
        alpha.change(5);
        assertThat(watch(after(5)).messages).containsExactly("progress to 5");
    }

    @Test
    void w1_aFutureRevision_causesAResyncAndSnapshot() {
        alpha.change(2);
        assertThat(watch(after(3)).messages)
                .containsExactly(
                        "resync at 2: revision 3 is higher than the gateway's current revision",
                        "snapshot at 2: 2 nodes, complete");
    }

    @Test
    void w1_aRevisionOfAnotherRegistry_causesAResyncAndSnapshot() {
        alpha.change(2);
        assertThat(watch(ResumePoint.resume(1, "registry-0", 2, REGISTRY)).messages)
                .containsExactly(
                        "resync at 2: the request's registry_id does not match the current registry",
                        "snapshot at 2: 2 nodes, complete");
    }

    @Test
    void w1_anEmptyNamespace_hasACompleteSnapshot_andThenItsFirstChange() {
        RecordingSink sink = watch(ResumePoint.snapshot());
        alpha.change(1);
        pool.runAll();
        assertThat(sink.messages).containsExactly("snapshot at 0: 0 nodes, complete", "changes to 1");
    }

    @Test
    void w1_changesDuringASnapshot_areSentAfterIt() {
        alpha.change(7);
        RecordingSink sink = new RecordingSink();
        sink.capacity = 1;
        Subscription subscription = watch(ResumePoint.snapshot(), sink);
        alpha.change(3);
        pool.runAll();
        sink.capacity = 100;
        subscription.onReady();
        pool.runAll();
        assertThat(sink.messages)
                .containsExactly(
                        "snapshot at 7: 3 nodes, part",
                        "snapshot at 7: 3 nodes, part",
                        "snapshot at 7: 1 nodes, complete",
                        "changes to 10");
        assertThat(sink.revisions).isEqualTo(range(7, 10));
    }

    @Test
    void w1_aWatcherBehindTheHistory_resyncs_andThenContinues() {
        RecordingSink sink = new RecordingSink();
        Subscription subscription = watch(ResumePoint.snapshot(), sink);
        alpha.change(2);
        pool.runAll();
        sink.capacity = 0;
        alpha.change(MAX_ENTRIES + 1);
        pool.runAll();
        sink.capacity = 100;
        subscription.onReady();
        pool.runAll();
        alpha.change(1);
        pool.runAll();
        assertThat(sink.messages)
                .containsExactly(
                        "snapshot at 0: 0 nodes, complete",
                        "changes to 2",
                        "resync at 19: the changes after revision 2 have been compacted",
                        "snapshot at 19: 3 nodes, part",
                        "snapshot at 19: 3 nodes, part",
                        "snapshot at 19: 1 nodes, complete",
                        "changes to 20");
    }

    /**
     * The history is limited both in bytes and in number of changes. This test sets the byte limit to the size of four
     * changes, so the byte limit is reached first.
     */
    @Test
    void w1_theHistory_isBoundedBySize_andDropsTheOldestFirst() {
        Feed small = new Feed(
                MAX_ENTRIES, 4L * FeedNamespaceFixture.CHANGE_BYTES, _ -> MAX_WATCHERS, new Tenants(), IDLE, threads);
        FeedNamespaceFixture beta = new FeedNamespaceFixture(small);
        beta.change(10);
        for (long seen = 0; seen <= 10; seen++) {
            RecordingSink sink = new RecordingSink();
            Subscription subscription = small.subscribe(
                    FeedNamespaceFixture.NAME, ResumePoint.resume(seen, REGISTRY, beta.revision(), REGISTRY), sink);
            subscription.wake();
            pool.runAll();
            if (seen < 6) {
                assertThat(sink.messages.getFirst()).startsWith("resync at 10");
            } else {
                assertThat(sink.revisions).isEqualTo(range(seen, 10));
            }
            subscription.stop();
        }
    }

    @Test
    void i4_anIdleHistory_shrinksWhenNamespacesAreAdded() {
        Feed shared = new Feed(_ -> MAX_WATCHERS, new Tenants(), threads);
        new FeedNamespaceFixture(shared).change(1_000);
        History history = shared.of(FeedNamespaceFixture.NAME);
        assertThat(history.retainsChangesAfter(0)).isTrue();

        for (int number = 1; number < 1_000; number++) {
            shared.begin(new NamespaceName("tenant-" + number), NamespaceState.empty(Instant.EPOCH), List.of());
        }

        assertThat(history.retainsChangesAfter(800)).isFalse();
        assertThat(history.retainsChangesAfter(950)).isTrue();
    }

    /**
     * If a single change exceeds the history's byte limit, the history becomes empty. Every watcher that has not
     * received that change must then resync.
     */
    @Test
    void w1_aChangeLargerThanTheHistory_causesAResync() {
        Feed tiny = new Feed(MAX_ENTRIES, 1, _ -> MAX_WATCHERS, new Tenants(), IDLE, threads);
        FeedNamespaceFixture beta = new FeedNamespaceFixture(tiny);
        RecordingSink sink = new RecordingSink();
        tiny.subscribe(FeedNamespaceFixture.NAME, ResumePoint.snapshot(), sink).wake();
        pool.runAll();
        beta.change(1);
        pool.runAll();
        assertThat(sink.messages)
                .containsExactly(
                        "snapshot at 0: 0 nodes, complete",
                        "resync at 1: the changes after revision 0 have been compacted",
                        "snapshot at 1: 1 nodes, complete");
    }

    /**
     * Verifies that a client that stops reading in the middle of a snapshot cannot keep an outdated namespace state in
     * memory indefinitely.
     */
    @Test
    void w2_aStalledSnapshot_isReleased_onceTheHistoryMovesPastIt() {
        alpha.change(7);
        RecordingSink sink = new RecordingSink();
        sink.capacity = 1;
        Subscription subscription = watch(ResumePoint.snapshot(), sink);
        assertThat(subscription.holdsSnapshot()).isTrue();
        alpha.change(MAX_ENTRIES);
        pool.runAll();
        assertThat(subscription.holdsSnapshot()).isTrue();
        alpha.change(1);
        pool.runAll();
        assertThat(subscription.holdsSnapshot()).isFalse();
        sink.capacity = 100;
        subscription.onReady();
        pool.runAll();
        assertThat(sink.messages)
                .containsExactly(
                        "snapshot at 7: 3 nodes, part",
                        "resync at 24: the changes after revision 7 have been compacted",
                        "snapshot at 24: 3 nodes, part",
                        "snapshot at 24: 3 nodes, part",
                        "snapshot at 24: 1 nodes, complete");
    }

    @Test
    void w1_aGapInTheCommittedRevisions_causesAResync() {
        alpha.change(2);
        RecordingSink sink = watch(after(2));
        alpha.skipRevision().change(1);
        pool.runAll();
        assertThat(sink.messages)
                .containsExactly(
                        "progress to 2",
                        "resync at 4: the changes after revision 2 have been compacted",
                        "snapshot at 4: 3 nodes, complete");
    }

    /**
     * Clients register again when they see a higher epoch (B5). Each message must therefore carry the epoch of the last
     * change in that message, even if the epoch has increased since that change.
     */
    @Test
    void w1_eachMessage_carriesTheEpochOfItsRevision_evenWithinABatch() {
        RecordingSink sink = watch(ResumePoint.snapshot());
        alpha.node(1)
                .node(2)
                .node(3)
                .node(4)
                .node(5)
                .raiseEpoch()
                .node(6)
                .node(7)
                .node(1)
                .commit();
        pool.runAll();
        assertThat(sink.messages)
                .containsExactly("snapshot at 0: 0 nodes, complete", "changes to 4", "changes to 8", "changes to 9");
        assertThat(sink.epochs).containsExactly(1L, 1L, 2L, 2L);
    }

    @Test
    void w2_aWatcherThatIsNotReady_isSentNothing_andQueuesNothing() {
        RecordingSink slow = new RecordingSink();
        watch(ResumePoint.snapshot(), slow);
        slow.capacity = 0;
        RecordingSink quick = watch(ResumePoint.snapshot());
        for (int i = 0; i < 1000; i++) {
            alpha.change(1);
            assertThat(pool.pendingTasks()).isEqualTo(1);
            pool.runAll();
        }
        assertThat(slow.messages).hasSize(1);
        assertThat(quick.revisions).isEqualTo(range(0, 1000));
    }

    @Test
    void w2_theWriter_submitsOneTask_regardlessOfWatchersAndChanges() {
        List<RecordingSink> sinks =
                List.of(watch(ResumePoint.snapshot()), watch(ResumePoint.snapshot()), watch(ResumePoint.snapshot()));
        alpha.change(10);
        assertThat(pool.pendingTasks()).isEqualTo(1);
        assertThat(sinks).allSatisfy(sink -> assertThat(sink.messages).hasSize(1));
        pool.runAll();
        assertThat(sinks).allSatisfy(sink -> assertThat(sink.revisions).isEqualTo(range(0, 10)));
    }

    @Test
    void withoutWatchers_theWriterSubmitsNoTask() {
        alpha.change(1);
        assertThat(pool.pendingTasks()).isZero();
    }

    /** Uses so many watchers that the work of sending to them is split across several thread pool tasks. */
    @Test
    void w1_manyWatchers_allReceiveAChange() {
        Feed largeFeed = new Feed(MAX_ENTRIES, MAX_BYTES, _ -> 1_000, new Tenants(), IDLE, threads);
        FeedNamespaceFixture beta = new FeedNamespaceFixture(largeFeed);
        List<RecordingSink> sinks = watchers(largeFeed, 100);
        beta.change(1);
        pool.runAll();
        assertThat(sinks).allSatisfy(sink -> assertThat(sink.revisions).containsExactly(1L));
    }

    @Test
    void aStreamThatFailsToClose_doesNotAffectOtherWatchers() {
        Feed largeFeed = new Feed(MAX_ENTRIES, MAX_BYTES, _ -> 1_000, new Tenants(), IDLE, threads);
        FeedNamespaceFixture beta = new FeedNamespaceFixture(largeFeed);
        List<RecordingSink> sinks = watchers(largeFeed, 20);
        RecordingSink broken = sinks.getFirst();
        broken.failure = new StackOverflowError("simulated failure");
        broken.isClosed = true;
        beta.change(1);
        pool.runAll();
        assertThat(broken.messages).hasSize(1);
        assertThat(sinks.subList(1, sinks.size()))
                .allSatisfy(sink -> assertThat(sink.revisions).containsExactly(1L));
    }

    private List<RecordingSink> watchers(Feed target, int count) {
        List<RecordingSink> sinks =
                Stream.generate(RecordingSink::new).limit(count).toList();
        sinks.forEach(sink -> target.subscribe(FeedNamespaceFixture.NAME, ResumePoint.snapshot(), sink)
                .wake());
        pool.runAll();
        return sinks;
    }

    @Test
    void idleWatchers_receiveProgress_oncePerInterval() {
        RecordingSink sink = watch(ResumePoint.snapshot());
        for (int seconds = 1; seconds <= 45; seconds++) {
            ticker.advance(Duration.ofSeconds(1));
            feed.notifyProgress();
            pool.runAll();
        }
        assertThat(sink.messages)
                .containsExactly("snapshot at 0: 0 nodes, complete", "progress to 0", "progress to 0", "progress to 0");
    }

    @ParameterizedTest
    @CsvSource({
        // interval, last heartbeat, seconds with a notification
        "5, 60, ''",
        "14, 60, ''",
        "30, 60, '15 45'",
        "5, 20, '35 50'"
    })
    void anIdleWatcher_getsProgress_onlyWhileNoHeartbeatTellsItTheRevision(int interval, int last, String expected) {
        RecordingSink sink = watch(ResumePoint.snapshot());
        List<String> notified = new ArrayList<>();
        for (int seconds = 1; seconds <= 60; seconds++) {
            String time = Integer.toString(seconds);
            sink.duringSend = () -> notified.add(time);
            ticker.advance(Duration.ofSeconds(1));
            if (seconds % interval == 0 && seconds <= last) {
                sink.lastHeartbeat.record(ticker.read());
            }
            feed.notifyProgress();
            pool.runAll();
        }
        assertThat(String.join(" ", notified)).isEqualTo(expected);
    }

    @Test
    void r2_aWatcher_getsAMessage_whenTheStateBecomesStale_regularlyWhileStale_andWhenItIsCurrentAgain() {
        FakeFreshness freshness = new FakeFreshness();
        StateAgeNotifier notifier = new StateAgeNotifier(feed, freshness);
        RecordingSink sink = watch(ResumePoint.snapshot());
        sink.lastHeartbeat.record(ticker.read());
        List<Long> sentAges = new ArrayList<>();
        sink.duringSend = () -> sentAges.add(freshness.age().toSeconds());

        for (int seconds : List.of(0, 3, 4, 5, 6, 7, 0, 0)) {
            freshness.age = Duration.ofSeconds(seconds);
            notifier.check();
            pool.runAll();
        }

        assertThat(sentAges).containsExactly(3L, 5L, 7L, 0L);
    }

    @Test
    void r2_aChangeOfTheAgeWhileAMessageIsBeingSent_causesAnotherMessage() {
        RecordingSink sink = new RecordingSink();
        sink.duringSend = () -> {
            sink.duringSend = () -> {};
            feed.notifyAllWatchers();
        };

        watch(ResumePoint.snapshot(), sink);

        assertThat(sink.messages).containsExactly("snapshot at 0: 0 nodes, complete", "progress to 0");
    }

    @Test
    void aWatcherOverTheQuota_isRefused_untilAnotherStops() {
        Subscription first = watch(ResumePoint.snapshot(), new RecordingSink());
        watch(ResumePoint.snapshot());
        watch(ResumePoint.snapshot());
        assertThatThrownBy(() -> watch(ResumePoint.snapshot()))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.TOO_MANY_WATCHERS));
        assertThat(feed.watchers(FeedNamespaceFixture.NAME)).isEqualTo(3);
        first.stop();
        assertThat(feed.watchers(FeedNamespaceFixture.NAME)).isEqualTo(2);
        assertThat(watch(ResumePoint.snapshot()).messages).hasSize(1);
    }

    /**
     * A standby gateway creates a subscription only after catching up to the revision that the watcher requested. The
     * client can therefore cancel the call before the subscription exists.
     */
    @Test
    void aCallCanceledBeforeItsSubscriptionStarts_holdsNoQuota() {
        DeferredSubscription canceled = new DeferredSubscription();
        canceled.cancel();
        canceled.attach(feed.subscribe(FeedNamespaceFixture.NAME, ResumePoint.snapshot(), new RecordingSink()));
        assertThat(feed.watchers(FeedNamespaceFixture.NAME)).isZero();
    }

    /**
     * A real stream invokes its ready callback after every message. Verifies that the callback schedules no task if
     * there is nothing to send.
     */
    @Test
    void aReadyCallback_schedulesATask_onlyIfAMessageIsWaiting() {
        RecordingSink sink = new RecordingSink();
        sink.capacity = 1;
        Subscription subscription = watch(ResumePoint.snapshot(), sink);
        subscription.onReady();
        assertThat(pool.pendingTasks()).isZero();

        alpha.change(1);
        pool.runAll();
        sink.capacity = 1;
        subscription.onReady();
        pool.runAll();
        assertThat(sink.revisions).containsExactly(1L);

        subscription.onReady();
        assertThat(pool.pendingTasks()).isZero();
    }

    @Test
    void aStoppedWatcher_receivesNoMoreMessages() {
        RecordingSink sink = new RecordingSink();
        Subscription subscription = watch(ResumePoint.snapshot(), sink);
        subscription.stop();
        alpha.change(1);
        subscription.wake();
        pool.runAll();
        assertThat(sink.messages).hasSize(1);
    }

    /**
     * Removing a namespace discards its history. The namespace's watch streams must be closed, because they would never
     * receive another change, even if the namespace were added again (W1).
     */
    @Test
    void w1_aRemovedNamespace_closesItsStreams_andAcceptsWatchersWhenAddedAgain() {
        RecordingSink sink = watch(ResumePoint.snapshot());
        feed.end(FeedNamespaceFixture.NAME);
        pool.runAll();
        assertThat(sink.messages).endsWith("refused CREDENTIAL_REVOKED");
        assertThat(feed.watchers(FeedNamespaceFixture.NAME)).isZero();
        assertThatThrownBy(() -> watch(ResumePoint.snapshot()))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.NOT_READY));
        FeedNamespaceFixture recreated = new FeedNamespaceFixture(feed);
        assertThat(recreated.revision()).isZero();
        assertThat(watch(ResumePoint.snapshot()).messages).hasSize(1);
    }

    @Test
    void close_closesEachStreamOnce_andRefusesNewWatchers() {
        RecordingSink sink = new RecordingSink();
        Subscription subscription = watch(ResumePoint.snapshot(), sink);
        feed.close();
        pool.runAll();
        subscription.wake();
        pool.runAll();
        assertThat(sink.messages).containsExactly("snapshot at 0: 0 nodes, complete", "refused SHUTTING_DOWN");
        assertThatThrownBy(() -> watch(ResumePoint.snapshot()))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.SHUTTING_DOWN));
    }

    @Test
    void i4_aTeamsNamespaces_shrinkOnlyItsOwnHistories_includingAnAdoptedOne() {
        Tenants tenants = new Tenants();
        Feed shared = new Feed(_ -> MAX_WATCHERS, tenants, threads);
        new FeedNamespaceFixture(shared).change(1_000);
        History history = shared.of(FeedNamespaceFixture.NAME);
        for (int number = 1; number < 1_000; number++) {
            tenants.put("ci-" + number, "ci");
            shared.begin(new NamespaceName("ci-" + number), NamespaceState.empty(Instant.EPOCH), List.of());
        }
        assertThat(history.retainsChangesAfter(0)).isTrue();

        tenants.put(FeedNamespaceFixture.NAME.value(), "ci");
        shared.updateShares();

        assertThat(history.retainsChangesAfter(800)).isFalse();
        assertThat(history.retainsChangesAfter(950)).isTrue();
    }
}
