package io.rollcall.systemtests.process;

import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.rollcall.server.app.FailingGateway;
import io.rollcall.server.app.FailingGateway.FailureMode;
import io.rollcall.systemtests.harness.ConsoleProbes;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.SmallDisk;
import io.rollcall.v1.GatewayServiceGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the watchdog, which makes the gateway exit when one of its threads hangs. A paused process, a slow store or a
 * full disk must not trigger the watchdog.
 */
@Timeout(300)
@Tag("long")
class WatchdogIT {
    private static final String PRODUCTION_TIMEOUT_SECONDS = "30";

    @TempDir
    private Path dir;

    private GatewayProcess startFailingGateway(String timeoutSeconds, String thread, FailureMode failure) {
        GatewayJvm jvm = new GatewayJvm()
                .main(FailingGateway.class)
                .environment(Map.of(
                        FailingGateway.THREAD,
                        thread,
                        FailingGateway.MODE,
                        failure.name(),
                        FailingGateway.TRIGGER_FILE,
                        dir.resolve("fail").toString(),
                        FailingGateway.WATCHDOG_SECONDS,
                        timeoutSeconds));
        return GatewayBuilder.in(dir).startProcess(jvm);
    }

    private static ServingStatus health(MemberChannel channel) {
        return HealthGrpc.newBlockingStub(channel.channel())
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus();
    }

    /** Uses a watchdog timeout of 10 s, so that a healthy thread is not mistaken for a hung one on a busy machine. */
    @Test
    void d1_aHungThread_raisesAnAlarm_andThenTheProcessExits() throws Exception {
        try (GatewayProcess gateway = startFailingGateway("10", "gateway-reload", FailureMode.HANGS);
                MemberChannel node1 = node(gateway, 1)) {
            register(node1, 1, 1);
            Files.createFile(dir.resolve("fail"));
            assertExitsWithoutLoss(gateway, "gateway-reload has made no progress for 10 s");
        }
    }

    /**
     * This test is timing-sensitive. The process exits three seconds after the watchdog raises its alarm, and the test
     * must run the health probes within that time.
     */
    @Tag("alone")
    @ParameterizedTest
    @ValueSource(strings = {"gateway-reload", "lease-sweeper", "gateway-credentials", "gateway-timers"})
    void d1_aHungThread_failsAllProbes_beforeTheProcessExits(String thread) throws Exception {
        try (GatewayProcess gateway = startFailingGateway("3", thread, FailureMode.HANGS);
                MemberChannel node1 = node(gateway, 1)) {
            register(node1, 1, 1);
            ConsoleProbes probes = new ConsoleProbes(gateway);
            assertThat(probes.live()).isEqualTo("200 ok");
            assertThat(health(node1)).isEqualTo(ServingStatus.SERVING);
            Files.createFile(dir.resolve("fail"));
            await().pollInterval(Duration.ofMillis(100)).until(() -> health(node1) == ServingStatus.NOT_SERVING);
            assertThat(probes.live()).isEqualTo("503 not live");
            assertThat(probes.ready()).isEqualTo("503 not ready");
            assertThatThrownBy(() -> GatewayServiceGrpc.newBlockingStub(node1.channel())
                            .healthCheck(io.rollcall.v1.HealthCheckRequest.getDefaultInstance()))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            refused -> assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
            assertExitsWithoutLoss(gateway, thread + " has made no progress for 3 s");
        }
    }

    private void assertExitsWithoutLoss(GatewayProcess gateway, String alarm) throws Exception {
        assertThat(gateway.process().exitCode()).isEqualTo(1);
        assertThat(gateway.log())
                .anyMatch(line -> line.contains("WARN  Alarms gateway: thread " + alarm))
                .anyMatch(line -> line.contains("FailingGateway.sleep")); // The hung thread's stack trace is logged.
        try (InProcessGateway restarted = InProcessGateway.start(dir);
                MemberChannel node1 = node(restarted, 1)) {
            assertThat(listed(node1)).contains(1);
        }
    }

    /**
     * Simulates a process pause, a full disk and a slow commit. Each lasts at least 4 s, which is longer than the
     * watchdog timeout of 3 s.
     */
    @Tag("alone")
    @Test
    void d3_aPauseASlowStoreAndAFullDisk_doNotTriggerTheWatchdog() throws Exception {
        assertSurvivesDisturbances("3", 4);
    }

    @Test
    void d3_minuteLongDisturbances_doNotTriggerTheWatchdog() throws Exception {
        assertSurvivesDisturbances(PRODUCTION_TIMEOUT_SECONDS, 60);
    }

    private void assertSurvivesDisturbances(String timeoutSeconds, int seconds) throws Exception {
        try (SmallDisk disk = new SmallDisk(dir.resolve("data"), "12m");
                GatewayProcess gateway = startFailingGateway(timeoutSeconds, "nobody", FailureMode.SLOW_STORE);
                MemberChannel node1 = node(gateway, 1);
                MemberChannel node2 = node(gateway, 2);
                MemberChannel node3 = node(gateway, 3)) {
            register(node1, 1, 1);
            gateway.process().pause();
            Thread.sleep(Duration.ofSeconds(seconds));
            gateway.process().resume();
            assertThat(listed(node1)).containsExactly(1);

            disk.fill();
            await().untilAsserted(() -> assertThatThrownBy(() -> register(node2, 2, 2))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            refused -> assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE)));
            Thread.sleep(Duration.ofSeconds(seconds));
            assertThat(gateway.process().isAlive()).isTrue();
            assertThat(health(node1)).isEqualTo(ServingStatus.SERVING);
            disk.free();
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class).until(() -> {
                register(node2, 2, 2);
                return true;
            });

            Files.createFile(dir.resolve("fail"));
            register(node3, 3, 3); // the slow store delays this by five seconds
            assertThat(listed(node1)).containsExactly(1, 2, 3);
            assertThat(health(node1)).isEqualTo(ServingStatus.SERVING);
            assertThat(gateway.process().isAlive()).isTrue();
            assertThat(gateway.log()).noneMatch(line -> line.contains("has made no progress"));
        }
    }
}
