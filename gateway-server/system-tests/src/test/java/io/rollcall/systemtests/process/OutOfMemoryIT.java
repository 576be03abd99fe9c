package io.rollcall.systemtests.process;

import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.api.watch.TestWatchClient;
import io.rollcall.server.app.FailingGateway;
import io.rollcall.server.app.FailingGateway.FailureMode;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RawHttp2;
import io.rollcall.systemtests.harness.SharedClasses;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a real gateway that runs out of memory. The gateway must either exit with code 3 or refuse the call that needed
 * the memory, and acknowledged changes must survive (D1).
 */
@Tag("long")
class OutOfMemoryIT {
    /**
     * The timeout of the gateway's watchdog, which terminates the process when a thread hangs. The timeout is longer
     * than any wait in these tests, so that a test cannot mistake a watchdog exit for an out-of-memory exit.
     */
    private static final String WATCHDOG_SECONDS = "600";

    @TempDir
    private Path dir;

    /**
     * Starts the gateway without {@code -XX:+ExitOnOutOfMemoryError}, so that the gateway, not the JVM, has to handle
     * the error.
     */
    private GatewayProcess startFailingGateway(String thread, FailureMode failure, String... options) {
        GatewayJvm jvm = new GatewayJvm()
                .main(FailingGateway.class)
                .options(SharedClasses.options())
                .environment(Map.of(
                        FailingGateway.THREAD,
                        thread,
                        FailingGateway.MODE,
                        failure.name(),
                        FailingGateway.TRIGGER_FILE,
                        trigger().toString(),
                        FailingGateway.WATCHDOG_SECONDS,
                        WATCHDOG_SECONDS));
        return GatewayBuilder.in(dir).options(options).startProcess(jvm);
    }

    private Path trigger() {
        return dir.resolve("fail");
    }

    @ParameterizedTest
    @ValueSource(strings = {"registry-writer"})
    void d1_heapExhaustion_exitsTheProcess(String thread) throws Exception {
        assertExitsWithCode3(thread, FailureMode.HEAP);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "gateway-net",
                "lease-sweeper",
                "audit-writer",
                "gateway-reload",
                "gateway-credentials",
                "gateway-timers",
                "gateway-watch",
                "gateway-lists",
                "gateway-accept",
                "qtp"
            })
    void d1_heapExhaustionInAnyThread_exitsTheProcess(String thread) throws Exception {
        assertExitsWithCode3(thread, FailureMode.HEAP);
    }

    /**
     * The background threads listed below do not work on behalf of a particular call. When one of them runs out of
     * direct memory, there is no call to refuse, so the process must exit.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "registry-writer",
                "lease-sweeper",
                "audit-writer",
                "gateway-reload",
                "gateway-credentials",
                "gateway-timers",
                "gateway-accept"
            })
    void d1_directMemoryExhaustionInASharedThread_exitsTheProcess(String thread) throws Exception {
        assertExitsWithCode3(thread, FailureMode.DIRECT);
    }

    private void assertExitsWithCode3(String thread, FailureMode failure) throws Exception {
        String[] options = thread.equals("gateway-accept") ? new String[] {"--max-connections", "1"} : new String[0];
        try (GatewayProcess gateway = startFailingGateway(thread, failure, options);
                MemberChannel node1 = node(gateway, 1)) {
            register(node1, 1, 1);
            new TestWatchClient(node1.channel(), new Replay(), Integer.MAX_VALUE);
            Files.createFile(trigger());
            CompletableFuture<Void> calls = CompletableFuture.runAsync(() -> callUntilExit(gateway));
            gateway.process().awaitLine("failing now");
            assertThat(gateway.process().exitCode()).isEqualTo(3);
            assertThat(gateway.log()).anyMatch(line -> line.startsWith("The gateway is out of memory"));
            calls.join();
        }
        Files.delete(trigger());
        try (InProcessGateway restarted = InProcessGateway.start(dir);
                MemberChannel node1 = node(restarted, 1)) {
            assertThat(listed(node1)).containsExactly(1);
        }
    }

    /**
     * Sends reads, writes and console sign-ins until the gateway exits, so that each kind of gateway thread has work to
     * do. Each registration uses a new incarnation (session ID), which forces a write to the store.
     */
    private static void callUntilExit(GatewayProcess gateway) {
        for (int incarnation = 2; gateway.process().isAlive(); incarnation++) {
            try (MemberChannel channel = node(gateway, 1)) {
                stub(channel).getNodes(GetNodesRequest.getDefaultInstance());
                register(channel, 1, incarnation);
                new ConsoleHttp(gateway).signIn("admin", gateway.consolePassword());
            } catch (Exception _) {
                Thread.onSpinWait(); // calls fail while the gateway is exiting
            }
        }
    }

    /**
     * Verifies that the gateway exits when the heap is really full. The gateway has to detect this itself: the code
     * that fills the heap swallows the {@code OutOfMemoryError}, and the JVM runs without
     * {@code -XX:+ExitOnOutOfMemoryError}.
     */
    @Test
    void d1_aFullHeap_exitsTheProcess_regardlessOfJvmOptions() throws Exception {
        try (GatewayProcess gateway = startFailingGateway("nobody", FailureMode.FULL_HEAP);
                MemberChannel node1 = node(gateway, 1)) {
            register(node1, 1, 1);
            Files.createFile(trigger());
            assertThat(gateway.process().exitCode()).isEqualTo(3);
        }
        try (InProcessGateway restarted = InProcessGateway.start(dir);
                MemberChannel node1 = node(restarted, 1)) {
            assertThat(listed(node1)).containsExactly(1);
        }
    }

    @Test
    void directMemoryExhaustionDuringACall_refusesTheCall_raisesAnAlarm_andTheProcessSurvives() throws Exception {
        try (GatewayProcess gateway = startFailingGateway("gateway-net", FailureMode.DIRECT);
                MemberChannel node1 = node(gateway, 1)) {
            register(node1, 1, 1);
            Files.createFile(trigger());
            await().untilAsserted(() -> assertRefused(node1, Status.Code.RESOURCE_EXHAUSTED, "OUT_OF_MEMORY"));
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_alarm{namespace=\"gateway\",type=\"direct_memory\"} 1.0")
                    .contains("rollcall_alarm{namespace=\"gateway\",type=\"jvm_options\"} 1.0"));
            assertThat(gateway.process().isAlive()).isTrue();
        }
    }

    /**
     * Exhausts direct memory without fault injection. A node sends requests but never reads the replies, so unread
     * replies accumulate in the gateway until no memory is left for the next one.
     */
    @Test
    void aNodeThatReadsNoReplies_isRefusedWhenDirectMemoryRunsOut_andTheProcessSurvives() throws Exception {
        List<String> options = new ArrayList<>(SharedClasses.options());
        // With a smaller heap, the memory budget would refuse the calls first.
        options.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "-XX:MaxDirectMemorySize=32m", "-Xmx512m"));
        try (GatewayProcess gateway = GatewayBuilder.in(dir)
                        .options("--quota-connections", "160000") // Allows 1 GiB of unread replies.
                        .options(GatewayBuilder.NO_RATE_LIMITS)
                        .startProcess(new GatewayJvm().options(options));
                MemberChannel node1 = node(gateway, 1)) {
            for (int node = 1; node <= 5; node++) {
                registerLarge(gateway, node);
            }
            DevCredentials credentials = gateway.certs().namespace("alpha").node(1);
            List<RawHttp2> unread = new ArrayList<>();
            while (!ConsoleHttp.scrape(gateway).contains("type=\"direct_memory\"} 1.0")) {
                assertThat(unread).as("connections needed to fill 24 MiB").hasSizeLessThan(20);
                unread.add(leaveUnread(new RawHttp2(gateway, credentials).begin(), credentials));
            }
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                    .doesNotContain("rollcall_refusals_total{reason=\"OUT_OF_MEMORY\"} 0.0")
                    .doesNotContain("reason=\"INTERNAL\"} 1.0"));
            for (RawHttp2 connection : unread) {
                connection.close();
            }
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .until(() -> listed(node1).size() == 5);
            assertThat(gateway.process().isAlive()).isTrue();
        }
    }

    private static void registerLarge(GatewayProcess gateway, int node) throws Exception {
        try (MemberChannel channel = node(gateway, node)) {
            stub(channel)
                    .registerNode(RegisterNodeRequest.newBuilder()
                            .setNodeId(node)
                            .setIpAddress(NodeCalls.address(node))
                            .setPort(5000)
                            .setIncarnation(node)
                            .putAllMetadata(largeMetadata(node))
                            .build());
        }
    }

    private static Map<String, String> largeMetadata(int node) {
        String value = (node + "-").repeat(500);
        return IntStream.range(0, 15).boxed().collect(Collectors.toMap(key -> "key" + key, _ -> value));
    }

    /**
     * Requests 60 node lists of about 75 KB each and does not read them. The connection's flow control window is only
     * 64 KiB, so the gateway has to buffer almost all of this data.
     */
    private static RawHttp2 leaveUnread(RawHttp2 connection, DevCredentials credentials) throws IOException {
        for (int stream = 1; stream < 120; stream += 2) {
            connection
                    .frame(
                            RawHttp2.HEADERS,
                            RawHttp2.END_HEADERS,
                            stream,
                            RawHttp2.call(
                                    "rollcall.v1.GatewayService/GetNodes",
                                    Map.of("authorization", "Bearer " + credentials.token())))
                    .frame(RawHttp2.DATA, RawHttp2.END_STREAM, stream, new byte[5]);
        }
        return connection.flush();
    }

    @Test
    void otherErrorsDuringACall_areInternalErrors_andTheProcessSurvives() throws Exception {
        try (GatewayProcess gateway = startFailingGateway("gateway-net", FailureMode.BUG);
                MemberChannel node1 = node(gateway, 1)) {
            register(node1, 1, 1);
            Files.createFile(trigger());
            await().untilAsserted(() -> assertRefused(node1, Status.Code.INTERNAL, "INTERNAL"));
            assertThat(gateway.process().isAlive()).isTrue();
        }
    }

    private static void assertRefused(MemberChannel channel, Status.Code code, String reason) {
        assertThatThrownBy(() -> stub(channel).healthCheck(HealthCheckRequest.getDefaultInstance()))
                .isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
                    assertThat(refused.getStatus().getCode()).isEqualTo(code);
                    assertThat(TestNodePort.reason(refused)).isEqualTo(reason);
                });
    }
}
