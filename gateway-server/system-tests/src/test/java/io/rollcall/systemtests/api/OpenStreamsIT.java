package io.rollcall.systemtests.api;

import static com.google.common.base.Preconditions.checkState;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.api.watch.TestWatchClient;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.systemtests.api.HeldStreams.StreamSpec;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.ProcessMemory;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/**
 * Tests an attack in which a client with valid credentials opens as many streams as possible, and reads few or none of
 * the replies. Before running out of memory, the gateway must refuse further streams with RESOURCE_EXHAUSTED. The
 * gateway must also keep serving another tenant. The gateway has a 256 MiB heap, as in all system tests.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(900)
@Tag("long")
class OpenStreamsIT {
    private static final String SERVICE = "rollcall.v1.GatewayService/";
    private static final String SLOWEST = "UNFINISHED_REGISTRATION";
    private static final int NODES = 5;
    private static final int MIB = 1 << 20;

    @TempDir
    private static Path dir;

    private GatewayProcess smallQuotaGateway;

    /** The kinds of stream that the attacker opens. */
    enum Kind {
        HEALTH_WATCH,
        REFLECTION,
        WATCH_UNREAD,
        WATCH_READ,
        KEEP_ALIVE_UNREAD,
        HEARTBEAT_UNREAD,
        UNFINISHED_REGISTRATION;

        StreamSpec streamSpec(Map<String, String> token) {
            byte[] heartbeat = HeartbeatRequest.newBuilder()
                    .setNodeId(1)
                    .setIncarnation(1)
                    .build()
                    .toByteArray();
            return switch (this) {
                case HEALTH_WATCH ->
                    StreamSpec.halfClosed(
                            "grpc.health.v1.Health/Watch",
                            Map.of("note", "x".repeat(3_000)),
                            HealthCheckRequest.newBuilder()
                                    .setService("x".repeat(200))
                                    .build()
                                    .toByteArray());
                case REFLECTION ->
                    StreamSpec.leftOpen(
                            "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
                            token,
                            ServerReflectionRequest.newBuilder()
                                    .setFileContainingSymbol("rollcall.v1.GatewayService")
                                    .build()
                                    .toByteArray());
                case WATCH_UNREAD -> StreamSpec.halfClosed(SERVICE + "WatchNodes", token, new byte[0]);
                case WATCH_READ ->
                    StreamSpec.halfClosed(SERVICE + "WatchNodes", token, new byte[0])
                            .withWindow(Integer.MAX_VALUE);
                case KEEP_ALIVE_UNREAD -> StreamSpec.leftOpen(SERVICE + "KeepAlive", token, heartbeat);
                case HEARTBEAT_UNREAD -> StreamSpec.halfClosed(SERVICE + "Heartbeat", token, heartbeat);
                case UNFINISHED_REGISTRATION ->
                    StreamSpec.leftOpen(
                            SERVICE + "RegisterNode", token, registration(1, 40).toByteArray());
            };
        }
    }

    static RegisterNodeRequest registration(int node, int kilobytes) {
        RegisterNodeRequest.Builder request = RegisterNodeRequest.newBuilder()
                .setNodeId(node)
                .setIpAddress("10.0.0.1")
                .setPort(5000)
                .setIncarnation(node);
        for (int i = 0; i < kilobytes; i++) {
            request.putMetadata("key-" + i, "x".repeat(1_000));
        }
        return request.build();
    }

    @BeforeAll
    void startSmallQuotaGateway() throws Exception {
        smallQuotaGateway = start(dir.resolve("small"), "--quota-connections", "1000");
    }

    @AfterAll
    void stop() {
        smallQuotaGateway.close();
    }

    /**
     * Starts a gateway and registers about 75 KiB of node data in each namespace, so that a full node list exceeds the
     * default HTTP/2 flow-control window.
     */
    private GatewayProcess start(Path directory, String... options) throws Exception {
        GatewayProcess gateway = GatewayBuilder.in(directory)
                .options(options)
                // Disable rate limits, so that streams are refused only because of the memory quotas.
                .options(GatewayBuilder.NO_RATE_LIMITS)
                // Avoid keepalive pings, because HeldStreams does not acknowledge them.
                .options("--keepalive-interval", "1h")
                // Most nodes in this test send no heartbeats and must not expire.
                .options("--node-timeout", "1d", "--suspect-after", "1d")
                .startProcess();
        for (String namespace : new String[] {"alpha", "beta"}) {
            for (int node = 1; node <= NODES; node++) {
                try (MemberChannel channel = connect(gateway, namespace, node)) {
                    stub(channel).registerNode(registration(node, 15));
                }
            }
        }
        return gateway;
    }

    private static DevCredentials attacker(GatewayProcess gateway) {
        return gateway.certs().namespace("alpha").node(1);
    }

    private static StreamSpec streamSpec(Kind kind, GatewayProcess gateway) throws IOException {
        return kind.streamSpec(Map.ofEntries(HeldStreams.bearer(attacker(gateway))));
    }

    private static MemberChannel connect(GatewayProcess gateway, String namespace, int node) throws Exception {
        DevCredentials credentials = gateway.certs().namespace(namespace).node(node);
        return new MemberChannel(gateway, credentials.credential(), credentials.token());
    }

    private static GatewayServiceBlockingStub stub(MemberChannel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel.channel()).withDeadlineAfter(JvmSetup.TIMEOUT);
    }

    /** Asserts that the gateway serves a watch snapshot, a node list and a heartbeat on this channel. */
    private static void assertServed(GatewayProcess gateway, MemberChannel channel) throws Exception {
        Replay replay = new Replay();
        TestWatchClient watch = new TestWatchClient(channel.channel(), replay, Integer.MAX_VALUE);
        await().until(() -> replay.snapshots() == 1);
        watch.cancel();
        assertThat(stub(channel).getNodes(GetNodesRequest.getDefaultInstance()).getNodesCount())
                .isEqualTo(NODES);
        assertThat(stub(channel)
                        .heartbeat(HeartbeatRequest.newBuilder()
                                .setNodeId(2)
                                .setIncarnation(2)
                                .build())
                        .getStatus())
                .isEqualTo("acknowledged");
        assertThat(gateway.log()).noneMatch(line -> line.contains("OutOfMemory"));
    }

    private static void assertRefusedForMemory(HeldStreams streams) {
        assertThat(streams.closeReasons().keySet())
                .isNotEmpty()
                .isSubsetOf(
                        "RESOURCE_EXHAUSTED TOO_MUCH_CALL_MEMORY",
                        "RESOURCE_EXHAUSTED RESPONSE_BUFFER_FULL",
                        "RESOURCE_EXHAUSTED REQUEST_BUFFER_FULL",
                        "RESOURCE_EXHAUSTED TOO_MANY_CALLS",
                        "RESOURCE_EXHAUSTED MEMORY_BUDGET_EXHAUSTED",
                        "RESOURCE_EXHAUSTED TOO_MANY_WATCHERS");
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = SLOWEST)
    void i4_w2_streamsOfAKind_areBounded_andAnotherTenantIsServed(Kind kind) throws Exception {
        assertBounded(kind);
    }

    @ParameterizedTest
    @EnumSource(names = SLOWEST)
    void streamsOfTheSlowestKind_areAlsoBounded(Kind kind) throws Exception {
        assertBounded(kind);
    }

    private void assertBounded(Kind kind) throws Exception {
        try (MemberChannel other = connect(smallQuotaGateway, "beta", 2)) {
            assertServed(smallQuotaGateway, other);
            long before = ProcessMemory.direct(smallQuotaGateway);
            int first = fillQuota(kind, other, before);
            // Fill the memory quota a second time to verify that the first round's streams released their memory. The
            // number of streams that stay open varies, because the gateway refuses streams and releases memory
            // asynchronously. So require only a third of the first round's count.
            await().untilAsserted(() -> assertThat(fillQuota(kind, other, before))
                    .as("the memory of the first streams was released")
                    .isGreaterThanOrEqualTo(first / 3));
        }
    }

    /**
     * Opens more streams than the memory quota allows, and then disconnects. Returns how many of the streams the
     * gateway had kept open.
     */
    private int fillQuota(Kind kind, MemberChannel other, long directBefore) throws Exception {
        int stillOpen;
        try (HeldStreams streams = new HeldStreams(smallQuotaGateway, attacker(smallQuotaGateway))) {
            // Far fewer of the large registrations fill the quota.
            streams.open(streamSpec(kind, smallQuotaGateway), kind == Kind.UNFINISHED_REGISTRATION ? 400 : 3_000);
            if (kind == Kind.KEEP_ALIVE_UNREAD) {
                streams.sendOnAll(heartbeatMessages(100));
            }
            await().untilAsserted(() -> {
                streams.drain();
                assertRefusedForMemory(streams);
            });
            assertServed(smallQuotaGateway, other);
            long direct = ProcessMemory.direct(smallQuotaGateway) - directBefore;
            streams.drain();
            stillOpen = streams.stillOpen();
            System.out.printf(
                    "%s: %d of %d streams still open, %d KiB of direct memory, closed: %s%n",
                    kind, stillOpen, streams.opened(), direct >> 10, streams.closeReasons());
            // Use checkState so that the test fails immediately. The caller catches AssertionError and would retry this
            // method.
            checkState(direct < 16 * MIB, "%s bytes of direct memory are in use, for a quota of 6.4 MiB", direct);
        }
        await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(smallQuotaGateway))
                .contains("rollcall_connections{namespace=\"alpha\"} 0.0"));
        return stillOpen;
    }

    /** Returns {@code count} length-prefixed heartbeat messages, concatenated. */
    private static byte[] heartbeatMessages(int count) {
        byte[] heartbeat = HeartbeatRequest.newBuilder()
                .setNodeId(1)
                .setIncarnation(1)
                .build()
                .toByteArray();
        ByteBuffer all = ByteBuffer.allocate(count * (5 + heartbeat.length));
        for (int i = 0; i < count; i++) {
            all.put((byte) 0).putInt(heartbeat.length).put(heartbeat);
        }
        return all.array();
    }

    /** Unlike the tests above, this test starts a gateway with the default memory quotas. */
    @ParameterizedTest
    @EnumSource
    void theMaximumNumberOfStreams_leaksNoMemory(Kind kind) throws Exception {
        int maxStreams = 26_000;
        try (GatewayProcess gateway = start(dir.resolve(kind.name()));
                MemberChannel other = connect(gateway, "beta", 2)) {
            try (HeldStreams first = new HeldStreams(gateway, attacker(gateway))) {
                first.open(streamSpec(kind, gateway), 500); // Warm up, to exclude one-time allocations.
            }
            assertServed(gateway, other);
            ProcessMemory before = ProcessMemory.of(gateway);
            try (HeldStreams streams = new HeldStreams(gateway, attacker(gateway))) {
                while (streams.opened() < maxStreams && streams.closeReasons().isEmpty()) {
                    streams.open(streamSpec(kind, gateway), 1_000);
                    assertServed(gateway, other);
                    streams.drain();
                }
                streams.open(streamSpec(kind, gateway), 500);
                assertRefusedForMemory(streams);
                assertServed(gateway, other);
                ProcessMemory full = ProcessMemory.of(gateway);
                System.out.printf(
                        "%s: %d of %d streams still open, heap %d -> %d MiB, direct %d -> %d MiB, closed: %s%n",
                        kind,
                        streams.stillOpen(),
                        streams.opened(),
                        before.heap() / MIB,
                        full.heap() / MIB,
                        before.direct() / MIB,
                        full.direct() / MIB,
                        streams.closeReasons());
            }
            assertServed(gateway, other);
            await().pollInterval(Duration.ofSeconds(3)).untilAsserted(() -> {
                ProcessMemory after = ProcessMemory.of(gateway);
                System.out.printf(
                        "%s: after closing, heap %d, direct %d MiB%n", kind, after.heap() / MIB, after.direct() / MIB);
                assertThat(after.heap() - before.heap()).as("heap growth").isLessThan(8L * MIB);
                assertThat(after.direct() - before.direct())
                        .as("direct memory growth")
                        .isLessThan(72L * MIB);
            });
        }
    }
}
