package io.rollcall.server.registry.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.server.testing.ManualScheduler;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests when the watchers of a busy namespace receive its changes. */
class BatchingTest {
    private static final int RETAINED = 16;
    private static final int WATCHERS = 100;

    private final QueueingExecutor pool = new QueueingExecutor();
    private final TestTicker ticker = new TestTicker();
    private final ManualScheduler timers = new ManualScheduler(ticker);
    private Feed feed;
    private FeedNamespaceFixture alpha;
    private RecordingSink sink;

    /** The two ways in which a history can be limited to {@link #RETAINED} changes. */
    enum Limit {
        ENTRIES,
        BYTES
    }

    @ParameterizedTest(name = "{0} watchers wait {1} ms")
    @CsvSource({"33, 33", "1000, 1000", "5001, 5000"})
    void w3_furtherChanges_waitAMillisecondPerWatcher_andShareAMessage(int watchers, int millis) {
        beginBatch(watchers, Limit.ENTRIES);
        alpha.change(2);
        elapse(millis - 1);
        alpha.change(1);
        assertThat(unsent()).isEqualTo(3);

        elapse(1);
        assertThat(sink.messages).endsWith("changes to 1", "changes to 4");

        alpha.change(1);
        assertThat(unsent()).as("the next batch").isEqualTo(1);
        elapse(millis);
        assertThat(unsent()).isZero();

        elapse(millis);
        alpha.change(1);
        assertThat(unsent()).as("after a quiet period").isZero();
    }

    @Test
    void w3_afterMostWatchersHaveLeft_aChangeWaitsOnlyForTheRemainingOnes() {
        beginBatch(WATCHERS, Limit.ENTRIES);
        List<Subscription> leaving = Stream.generate(
                        () -> feed.subscribe(FeedNamespaceFixture.NAME, ResumePoint.snapshot(), new RecordingSink()))
                .limit(900)
                .toList();
        alpha.change(1);
        leaving.forEach(Subscription::stop);

        alpha.change(1);
        elapse(WATCHERS);
        assertThat(unsent()).isZero();
    }

    @Test
    void w3_aSmallCluster_neverWaits() {
        beginBatch(Batching.MAX_UNBATCHED_WATCHERS, Limit.ENTRIES);
        alpha.change(1);
        assertThat(unsent()).isZero();
    }

    @Test
    void w3_aLeaderOrAnEpoch_flushesEverythingBeforeIt_withinTheBurstAllowance() {
        beginBatch(WATCHERS, Limit.ENTRIES);
        for (int flush = 0; flush < 5; flush++) {
            alpha.change(1);
            (flush % 2 == 0 ? alpha.changeLeader() : alpha.raiseEpoch()).commit();
            assertThat(unsent()).isZero();
        }
        alpha.changeLeader().commit();
        assertThat(unsent()).isEqualTo(1);

        elapse(2_000);
        assertThat(unsent()).isZero();
        alpha.changeLeader().commit();
        assertThat(unsent()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void w3_ofAllDepartures_onlyARevocationNeverWaits(RemoveNode.Kind kind) {
        beginBatch(WATCHERS, Limit.ENTRIES);
        for (int node = 1; node <= 7; node++) { // More changes than a burst of urgent flushes allows.
            alpha.node(node).remove(node, kind).commit();
            pool.runAll();
        }
        assertThat(unsent() == 0).isEqualTo(kind == RemoveNode.Kind.REVOCATION);
    }

    @Test
    void r1_r2_aResumedWatch_aNoticeOfStaleState_andAClose_doNotWait() {
        beginBatch(WATCHERS, Limit.ENTRIES);
        alpha.change(1);
        RecordingSink resumed = watch(ResumePoint.resume(1, "registry", 2, "registry"));
        assertThat(resumed.revisions).containsExactly(2L);
        assertThat(unsent()).isEqualTo(1);

        feed.notifyAllWatchers();
        assertThat(unsent()).isZero();

        alpha.change(1);
        feed.end(FeedNamespaceFixture.NAME);
        pool.runAll();
        assertThat(sink.messages).endsWith("refused CREDENTIAL_REVOKED");
    }

    @ParameterizedTest
    @EnumSource
    void w3_halfOfTheHistory_isFlushed(Limit limit) {
        beginBatch(WATCHERS, limit);
        alpha.change(RETAINED / 2 - 1);
        assertThat(unsent()).isEqualTo(RETAINED / 2 - 1);
        alpha.change(1);
        assertThat(unsent()).isZero();
    }

    /**
     * A burst that exactly fills the history causes no resync without batching, so it must cause none with batching.
     */
    @ParameterizedTest
    @EnumSource
    void w3_aBurstAfterDelayedChanges_causesNoResync_andTheHistoryShrinksAgain(Limit limit) {
        beginBatch(WATCHERS, limit);
        alpha.change(RETAINED / 2 - 1);
        pool.runAll();
        alpha.change(RETAINED);
        elapse(WATCHERS);
        assertThat(sink.revisions)
                .isEqualTo(LongStream.rangeClosed(1, alpha.revision()).boxed().toList());

        elapse(WATCHERS);
        alpha.change(1);
        assertThat(feed.of(FeedNamespaceFixture.NAME).retainsChangesAfter(alpha.revision() - RETAINED - 1))
                .isFalse();
    }

    /** Creates a namespace with watchers, and makes its first change, after which further ones may wait. */
    private void beginBatch(int watchers, Limit limit) {
        feed = new Feed(
                limit == Limit.ENTRIES ? RETAINED : Integer.MAX_VALUE / 2,
                limit == Limit.BYTES ? RETAINED * FeedNamespaceFixture.CHANGE_BYTES : Long.MAX_VALUE,
                _ -> Integer.MAX_VALUE,
                new Tenants(),
                Duration.ofSeconds(15),
                new WatchThreads(pool, timers, ticker));
        alpha = new FeedNamespaceFixture(feed);
        List<RecordingSink> sinks = Stream.generate(() -> watch(ResumePoint.snapshot()))
                .limit(watchers)
                .toList();
        sink = sinks.getFirst();
        alpha.change(1);
        assertThat(unsent()).isZero();
    }

    private RecordingSink watch(ResumePoint from) {
        RecordingSink recorded = new RecordingSink();
        feed.subscribe(FeedNamespaceFixture.NAME, from, recorded).wake();
        pool.runAll();
        return recorded;
    }

    private void elapse(int millis) {
        ticker.advance(Duration.ofMillis(millis));
        timers.run();
        pool.runAll();
    }

    private long unsent() {
        pool.runAll();
        return alpha.revision() - sink.revisions.size();
    }
}
