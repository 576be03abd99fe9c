package io.rollcall.server.api.watch;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.watch.Replay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests ordered delivery (W1) and bounded memory (W2) with a real registry and real sockets, using watchers that
 * disconnect or stop reading.
 */
@Timeout(300)
@Tag("e2e")
class WatchServiceTest {
    private static final int DISCONNECTS = 100;
    private static final int NODES = 20;

    /** Randomly registers and removes nodes and reports leaders, until the stop flag is set. */
    private static CompletableFuture<Void> churn(WatchTestServer server, AtomicBoolean stop) {
        return CompletableFuture.runAsync(() -> {
            Random random = new Random(7);
            for (long entry = 1; !stop.get(); entry++) {
                int node = 1 + random.nextInt(NODES);
                switch (random.nextInt(4)) {
                    case 0 -> Registrations.remove(server.namespace(), node);
                    case 1 -> Registrations.report(server.namespace(), node, 0, entry);
                    default -> Registrations.register(server.namespace(), node, random.nextInt(2) * entry);
                }
            }
        });
    }

    /**
     * Repeatedly opens a watch stream that feeds {@code replay}, cancels the stream after a few messages, and resumes
     * on a new stream. The namespace keeps changing in the meantime.
     */
    private static void disconnectAndResume(WatchTestServer server, Replay replay) throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        Channel channel = server.channel();
        new TestWatchClient(channel, replay, 1).awaitInitialMessages().cancel();
        CompletableFuture<Void> churn = churn(server, stop);
        Random random = new Random(8);
        try {
            for (int i = 1; i <= DISCONNECTS; i++) {
                new TestWatchClient(channel, replay, 1 + random.nextInt(20))
                        .awaitInitialMessages()
                        .cancel();
            }
        } finally {
            stop.set(true);
            churn.join();
        }
        TestWatchClient last = new TestWatchClient(channel, replay, Integer.MAX_VALUE);
        await().until(() -> replay.revision() == server.namespace().state().revision());
        last.cancel();
    }

    @Test
    @Tag("long")
    void w1_aWatcherDisconnectedAHundredTimes_appliesExactlyTheHistory() throws Exception {
        try (WatchTestServer server = new WatchTestServer(1 << 20)) {
            Replay replay = new Replay();
            disconnectAndResume(server, replay);
            assertThat(replay.applied().equals(server.history()))
                    .as("the watcher applied every change exactly once, in order")
                    .isTrue();
            assertThat(replay.view()).isEqualTo(server.view());
            assertThat(replay.snapshots()).isEqualTo(1);
            System.out.printf(
                    "W1: %d changes across %d disconnects%n", replay.applied().size(), DISCONNECTS);
        }
    }

    @Test
    void w1_aWatcherOfAShortHistory_resyncs_andReachesTheSameState() throws Exception {
        try (WatchTestServer server = new WatchTestServer(4)) {
            Replay replay = new Replay();
            disconnectAndResume(server, replay);
            assertThat(replay.resyncs()).isPositive();
            assertThat(replay.view()).isEqualTo(server.view());
            System.out.printf("W1: %d resyncs across %d disconnects%n", replay.resyncs(), DISCONNECTS);
        }
    }

    @Test
    void w2_stalledWatchers_useBoundedMemory_andDoNotDelayOthers() throws Exception {
        int stalled = 8;
        int quick = 3;
        int changes = Boolean.getBoolean("rollcall.all") ? 20_000 : 5_000;
        try (WatchTestServer server = new WatchTestServer(1024)) {
            Registrations.register(server.namespace(), 1, 1);
            List<Replay> stalledReplays = new ArrayList<>();
            List<TestWatchClient> stalledClients = new ArrayList<>();
            for (int i = 0; i < stalled; i++) {
                Replay replay = new Replay(false);
                stalledReplays.add(replay);
                stalledClients.add(new TestWatchClient(server.channel(), replay, 1).awaitInitialMessages());
            }
            List<Replay> quickReplays = new ArrayList<>();
            for (int i = 0; i < quick; i++) {
                Replay replay = new Replay(false);
                quickReplays.add(replay);
                new TestWatchClient(server.channel(), replay, 1)
                        .awaitInitialMessages()
                        .resumeReading();
            }
            long before = usedHeap();
            for (int i = 1; i <= changes; i++) {
                int node = 1 + i % NODES;
                Registrations.register(server.namespace(), node, i + 1, Map.of("load", "x".repeat(1000)));
                if (i % 500 == 0) {
                    awaitAll(quickReplays, server);
                }
            }
            assertThat(quickReplays)
                    .allSatisfy(replay -> assertThat(replay.resyncs()).isZero());
            long after = usedHeap();
            List<Long> sent = server.sentBytes();
            System.out.printf(
                    "W2: %d changes; bytes sent to stalled watchers %s, to reading watchers %s; heap %+d KiB%n",
                    changes, sent.subList(0, stalled), sent.subList(stalled, stalled + quick), (after - before) >> 10);
            // Once a watcher stops reading, the gateway sends it at most one HTTP/2 flow-control window of data (1
            // MiB), and queues one more message.
            assertThat(sent.subList(0, stalled))
                    .allSatisfy(bytes -> assertThat(bytes).isLessThan((1 << 20) + (256 << 10)));

            stalledClients.forEach(TestWatchClient::resumeReading);
            awaitAll(stalledReplays, server);
            assertThat(stalledReplays).allSatisfy(replay -> {
                assertThat(replay.resyncs()).isEqualTo(1);
                assertThat(replay.view()).isEqualTo(server.view());
            });
        }
    }

    private static void awaitAll(List<Replay> replays, WatchTestServer server) {
        long revision = server.namespace().state().revision();
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> replays.stream().allMatch(replay -> replay.revision() == revision));
    }

    private static long usedHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
