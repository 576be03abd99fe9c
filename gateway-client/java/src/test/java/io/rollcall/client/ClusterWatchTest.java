package io.rollcall.client;

import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.client.legacy.DiscoverySession;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a watch against a fake gateway on a real socket, with a scheduler that retries without delay. The watch updates
 * its view first and notifies the listener afterward. A test must therefore poll for the listener's callback, even if
 * the view has already changed.
 */
class ClusterWatchTest {

    private static final NodeDescription NODE = NodeDescription.of("10.0.0.7", 5000);

    private final FakeGateway gateway = FakeGateway.start();
    private final RecordingWatchListener listener = new RecordingWatchListener();
    private final GatewayClient client = GatewayClient.builder()
            .target(gateway.target())
            .plaintextForTests(7)
            .intercept(listener)
            .build();
    private final GatewayClient other = gateway.client(8);
    private final ImmediateScheduler scheduler = new ImmediateScheduler();

    @AfterEach
    void close() {
        gateway.recover();
        client.close();
        other.close();
        gateway.close();
    }

    private ClusterWatch watch() {
        ClusterWatch watch = client.watch(listener, scheduler, new Random(1));
        await().until(() -> watch.view().isPresent());
        return watch;
    }

    private static long revision(ClusterWatch watch) {
        return watch.view().orElseThrow().revision().number();
    }

    private void registerAndLeave(int times) {
        for (int i = 0; i < times; i++) {
            other.register(NODE).close();
        }
    }

    @Test
    void view_startsWithASnapshot_andThenStaysCurrent() {
        DiscoverySession session = new DiscoveryNode(other).joinCluster(NODE.memberOfEpoch(1));
        ClusterWatch watch = watch();
        ClusterView first = watch.view().orElseThrow();
        assertThat(first.nodes()).containsOnlyKeys(8);

        session.reportLeader(8, OptionalLong.of(3));
        await().until(() -> revision(watch) == 2);
        assertThat(watch.view().orElseThrow().leaderId()).isEqualTo(OptionalInt.of(8));
        assertThat(watch.view().orElseThrow().term()).isEqualTo(3);
        assertThat(watch.view().orElseThrow().leader())
                .hasValueSatisfying(node -> assertThat(node.id()).isEqualTo(8));

        session.close();
        await().until(() -> revision(watch) == 4);
        assertThat(watch.view().orElseThrow().nodes()).isEmpty();
        assertThat(watch.view().orElseThrow().leaderId()).isEmpty();
        assertThat(first.nodes()).as("an earlier view is immutable").containsOnlyKeys(8);
        await().untilAsserted(() -> assertThat(listener.revisions()).containsExactly(2L, 3L, 4L));
        assertThat(listener.callbacks.getFirst()).isEqualTo("snapshot at 1");
    }

    @Test
    void aPeerThatRestartsAtAnotherAddress_hasOnlyThatAddressInTheView() {
        other.register(NODE);
        watch();

        other.register(NodeDescription.of("fd00::8", 6000));

        await().untilAsserted(() -> assertThat(listener.views)
                .last()
                .satisfies(view -> assertThat(view.nodes().values())
                        .extracting(Node::address)
                        .containsExactly("[fd00::8]:6000")));
    }

    @Test
    void aMember_sharesItsStreamWithItsListeners() throws Exception {
        ClusterMember member = client.join(NODE);
        member.start(_ -> {});
        ClusterView ready = member.awaitView(view -> view.readyMembers().size() == 1, Eventually.TIMEOUT);
        List<ClusterView> detached = new CopyOnWriteArrayList<>();

        gateway.fail(); // A second stream could not deliver a view now.
        member.watch(detached::add).close();
        ClusterWatch watch = member.watch(listener);
        assertThat(listener.views).containsExactly(ready);
        gateway.recover();
        other.register(NODE);

        ClusterView both = watch.awaitView(view -> view.find(8).isPresent(), Eventually.TIMEOUT);
        await().untilAsserted(() -> assertThat(listener.views).containsExactly(ready, both));
        assertThat(detached).containsExactly(ready);
    }

    @ParameterizedTest
    @Tag("e2e")
    @CsvSource({
        "watch, close client, the watch is closed",
        "watch, close watch, the watch is closed",
        "shared, close client, the watch is closed",
        "shared, close watch, the watch is closed",
        "member, close client, CLOSED",
        "shared, evict, the watch is closed",
        "member, evict, EVICTED"
    })
    void awaitView_thatCanNoLongerSucceed_fails(String source, String event, String message) throws Exception {
        ClusterMember member = client.join(NODE);
        member.start(_ -> {});
        ClusterWatch watch = source.equals("watch") ? client.watch() : member.watch(_ -> {});
        Duration day = Duration.ofDays(1);
        FutureTask<ClusterView> wait = new FutureTask<>(
                () -> source.equals("member") ? member.awaitView(_ -> false, day) : watch.awaitView(_ -> false, day));
        Thread waiter = new Thread(wait);
        waiter.start();
        await().until(() -> waiter.getState() == Thread.State.TIMED_WAITING);

        switch (event) {
            case "close client" -> client.close();
            case "close watch" -> watch.close();
            default -> gateway.evict(7);
        }

        await().until(wait::isDone);
        assertThatThrownBy(wait::get)
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(message);
    }

    @Test
    void awaitView_timesOutDuringAnOutage_butThrowsARefusal() {
        gateway.fail();
        ClusterWatch watch = client.watch();
        await().until(() -> watch.outage().isPresent());
        assertThatThrownBy(() -> watch.awaitView(_ -> true, Duration.ZERO))
                .isInstanceOf(TimeoutException.class)
                .hasMessageContaining("UNAVAILABLE");

        gateway.refuse(io.grpc.Status.Code.UNAUTHENTICATED, "TOKEN_EXPIRED");

        assertThatThrownBy(() -> watch.awaitView(_ -> true, Eventually.TIMEOUT))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining("TOKEN_EXPIRED");
    }

    @Test
    @Tag("e2e")
    void w1_aWatchThatBreaksAHundredTimes_appliesEveryChangeOnce() {
        ClusterWatch watch = watch();
        for (int round = 0; round < 100; round++) {
            gateway.breakWatches();
            registerAndLeave(2);
        }
        await().until(() -> revision(watch) == 400);
        await().untilAsserted(() -> assertThat(listener.revisions())
                .isEqualTo(LongStream.rangeClosed(1, 400).boxed().toList()));
        assertThat(listener.callbacks)
                .filteredOn(entry -> entry.startsWith("snapshot"))
                .hasSize(1);
        assertThat(listener.threads).hasSize(1);
    }

    @Test
    void w1_afterTheGatewayLosesItsState_theOldViewStaysReadableUntilANewSnapshot() {
        ClusterWatch watch = watch();
        gateway.fail();
        gateway.breakWatches();
        await().until(() -> listener.callbacks.contains("outage UNAVAILABLE"));
        assertThat(revision(watch)).isZero();
        gateway.recover();
        gateway.loseState();
        new DiscoveryNode(other).joinCluster(NODE);
        await().until(() -> watch.view().orElseThrow().nodes().containsKey(8));
        assertThat(watch.view().orElseThrow().revision().registryId()).isEqualTo("registry-2");
        await().untilAsserted(() -> assertThat(listener.callbacks).contains("recovered"));
    }

    @Test
    void w1_aSkippedChange_isDetected_andTriggersANewSnapshot() {
        ClusterWatch watch = watch();
        gateway.skipChange();
        registerAndLeave(1);
        await().until(() -> listener.callbacks.contains("snapshot at 2"));
        assertThat(listener.callbacks).contains("outage DATA_LOSS");
        registerAndLeave(1);
        await().until(() -> revision(watch) == 4);
        await().untilAsserted(() -> assertThat(listener.revisions()).containsExactly(3L, 4L));
    }

    @Test
    void w1_aWatchWhoseChangesWereCompacted_resyncs() {
        ClusterWatch watch = watch();
        gateway.fail();
        gateway.breakWatches();
        await().until(() -> listener.callbacks.contains("outage UNAVAILABLE"));
        for (int change = 0; change < 3; change++) {
            gateway.incrementEpoch();
        }
        gateway.compactHistory();
        gateway.recover();
        await().until(() -> revision(watch) == 3);
        await().untilAsserted(() -> assertThat(listener.callbacks)
                .containsExactly("snapshot at 0", "outage UNAVAILABLE", "recovered", "snapshot at 3"));
        assertThat(listener.changes).isEmpty();
    }

    /**
     * Verifies that a watch receives a new snapshot after the gateway's disk is rolled back to an earlier state. After
     * the rollback, the gateway reuses revision numbers that the watch has already seen, and assigns them to different
     * changes. The watch therefore must not resume from its last revision.
     */
    @Test
    void w1_aWatchAtARolledBackRevision_resyncs() {
        ClusterWatch watch = watch();
        gateway.incrementEpoch();
        gateway.saveSnapshot();
        gateway.incrementEpoch();
        await().until(() -> revision(watch) == 2);
        gateway.fail();
        gateway.restoreSnapshot();
        await().until(() -> listener.callbacks.contains("outage UNAVAILABLE"));
        for (int change = 0; change < 3; change++) {
            gateway.incrementEpoch();
        }
        gateway.recover();
        await().until(() -> revision(watch) == 4);
        await().untilAsserted(() -> assertThat(listener.callbacks).last().isEqualTo("snapshot at 4"));
        assertThat(watch.view().orElseThrow().epoch()).isEqualTo(5);
    }

    @Test
    void watch_reportsTheAgeOfItsView() {
        Duration hour = Duration.ofHours(1);
        scheduler.skip(hour);
        ClusterWatch watch = watch();
        assertThat(watch.age().orElseThrow()).isLessThan(hour);
        gateway.fail();
        gateway.breakWatches();
        await().until(() -> listener.callbacks.contains("outage UNAVAILABLE"));
        scheduler.skip(hour);
        assertThat(watch.age().orElseThrow()).isGreaterThanOrEqualTo(hour);
        assertThat(watch.view()).isPresent();
        watch.close();
    }

    @Test
    void r2_heartbeatAtAStaleGateway_leavesTheViewOld() {
        // Set the age first, or a late reply to the session's first heartbeat would confirm the view.
        gateway.stateAge(Duration.ofMinutes(1));
        client.register(NODE);
        ClusterWatch watch = watch();
        RetryingCalls calls = GatewayChannel.callsOf(client.channel());

        calls.call(
                GatewayServiceGrpc.getHeartbeatMethod(),
                HeartbeatRequest.newBuilder().setNodeId(7).build());

        assertThat(watch.age().orElseThrow()).isGreaterThanOrEqualTo(Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @SharedCases("confirmed-views")
    void r2_heartbeat_confirmsAnIdleView(String revision, int stateAge, boolean confirms) {
        ClusterWatch watch = watch();
        Revision seen = watch.view().orElseThrow().revision();
        HeartbeatResponse reply = HeartbeatResponse.newBuilder()
                .setRegistryId(seen.registryId())
                .setEpoch(seen.epoch())
                .setBranch(seen.branch())
                .setRevision(seen.number() + (revision.equals("same") ? 0 : 1))
                .setStateAgeMs(stateAge * 1000L)
                .build();
        Duration hour = Duration.ofHours(1);
        scheduler.skip(hour);

        RetryingCalls calls = GatewayChannel.callsOf(client.channel());
        calls.recordResponse(calls.preferred(), reply);

        assertThat(watch.age().orElseThrow().compareTo(hour) < 0).isEqualTo(confirms);
    }

    /** Verifies that a session registers again when a watch on the same client receives a higher epoch (B5). */
    @Test
    void b5_aHigherEpochInAWatch_makesTheSessionRegisterAgain() {
        DiscoverySession session = new DiscoveryNode(client).joinCluster(NODE);
        watch();
        gateway.incrementEpoch();
        await().until(() -> session.registration().epoch() == 2);
    }

    @Test
    void watch_thatIsRefused_retriesWithBackoff() {
        try (ClientLog log = new ClientLog()) {
            gateway.refuse(io.grpc.Status.Code.RESOURCE_EXHAUSTED, "TOO_MANY_WATCHERS");
            ClusterWatch watch = client.watch(listener, scheduler, new Random(1));
            await().until(() -> scheduler.delays.size() > 10);
            gateway.recover();
            await().until(() -> watch.view().isPresent());
            await().untilAsserted(() -> assertThat(listener.callbacks)
                    .containsExactly("outage RESOURCE_EXHAUSTED", "snapshot at 0", "recovered"));
            assertThat(scheduler.delays.get(1)).isLessThanOrEqualTo(Duration.ofMillis(250));
            assertThat(scheduler.delays.get(10)).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(10));
            assertThat(log.messages).containsOnlyOnce("The watch has reconnected to the gateway");
        }
    }

    @Test
    void listener_thatThrows_doesNotStopTheWatch() {
        WatchListener throwingListener = _ -> {
            throw new IllegalStateException("listener failure");
        };
        ClusterWatch watch = client.watch(throwingListener, scheduler, new Random(1));
        registerAndLeave(3);
        await().until(() -> watch.view().isPresent() && revision(watch) == 6);
    }

    @Test
    void listener_mayCloseItsWatch_whoseThreadThenTerminates() throws Exception {
        CountDownLatch closed = new CountDownLatch(1);
        CountDownLatch watching = new CountDownLatch(1);
        ClusterWatch[] watchHolder = new ClusterWatch[1];
        Thread[] thread = new Thread[1];
        watchHolder[0] = client.watch(view -> {
            watching.countDown();
            if (view.revision().number() > 0) {
                thread[0] = Thread.currentThread();
                watchHolder[0].close();
                closed.countDown();
            }
        });
        assertThat(watching.await(Eventually.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        registerAndLeave(1);
        assertThat(closed.await(Eventually.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        await().until(() -> !thread[0].isAlive());
    }

    @Test
    void watch_thatIsClosed_keepsItsView_andItsThreadTerminates() {
        ClusterWatch watch = client.watch(listener);
        await().until(() -> watch.view().isPresent());
        registerAndLeave(1);
        await().until(() -> revision(watch) == 2);
        client.close();
        watch.close();
        await().until(() -> listener.threads.stream().noneMatch(Thread::isAlive));
        assertThat(revision(watch)).isEqualTo(2);
    }
}
