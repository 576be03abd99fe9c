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
import io.rollcall.server.FailingGateway;
import io.rollcall.server.FailingGateway.How;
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

/** A thread that stands still ends the real gateway; a pause of the process, a slow store and a full disk do not. */
@Timeout(300)
class WatchdogIT {
    private static final String REAL_LIMIT = "30";

    @TempDir
    private Path dir;

    private GatewayProcess failing(String limit, String thread, How how) {
        GatewayJvm jvm = new GatewayJvm()
                .main(FailingGateway.class)
                .environment(Map.of(
                        FailingGateway.THREAD,
                        thread,
                        FailingGateway.HOW,
                        how.name(),
                        FailingGateway.WHEN,
                        dir.resolve("fail").toString(),
                        FailingGateway.LIMIT,
                        limit));
        return GatewayBuilder.in(dir).startProcess(jvm);
    }

    private static ServingStatus health(MemberChannel channel) {
        return HealthGrpc.newBlockingStub(channel.channel())
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus();
    }

    /** The limit is high enough that no other thread reaches it on a busy machine. */
    @Test
    void d1_aThreadThatStandsStill_isAnAlarm_thenTheProcessEnds() throws Exception {
        try (GatewayProcess gateway = failing("10", "gateway-reload", How.HANGS);
                MemberChannel one = node(gateway, 1)) {
            register(one, 1, 1);
            Files.createFile(dir.resolve("fail"));
            assertExitsWithoutLoss(gateway, "gateway-reload has not come round for 10 s");
        }
    }

    /** The probes must arrive in the three seconds between the alarm and the exit. */
    @Tag("long")
    @Tag("alone")
    @ParameterizedTest
    @ValueSource(strings = {"gateway-reload", "lease-sweeper", "gateway-credentials", "gateway-timers"})
    void d1_aThreadThatStandsStill_failsAllProbes_beforeTheProcessEnds(String thread) throws Exception {
        try (GatewayProcess gateway = failing("3", thread, How.HANGS);
                MemberChannel one = node(gateway, 1)) {
            register(one, 1, 1);
            ConsoleProbes probes = new ConsoleProbes(gateway);
            assertThat(probes.live()).isEqualTo("200 ok");
            assertThat(health(one)).isEqualTo(ServingStatus.SERVING);
            Files.createFile(dir.resolve("fail"));
            await().pollInterval(Duration.ofMillis(100)).until(() -> health(one) == ServingStatus.NOT_SERVING);
            assertThat(probes.live()).isEqualTo("503 not live");
            assertThat(probes.ready()).isEqualTo("503 not ready");
            assertThatThrownBy(() -> GatewayServiceGrpc.newBlockingStub(one.channel())
                            .healthCheck(io.rollcall.v1.HealthCheckRequest.getDefaultInstance()))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            refused -> assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
            assertExitsWithoutLoss(gateway, thread + " has not come round for 3 s");
        }
    }

    private void assertExitsWithoutLoss(GatewayProcess gateway, String alarm) throws Exception {
        assertThat(gateway.process().exitCode()).isEqualTo(1);
        assertThat(gateway.log())
                .anyMatch(line -> line.contains("WARN  Alarms gateway: its thread " + alarm))
                .anyMatch(line -> line.contains("FailingGateway.sleep")); // where it stands
        try (InProcessGateway again = InProcessGateway.start(dir);
                MemberChannel one = node(again, 1)) {
            assertThat(listed(one)).contains(1);
        }
    }

    /** In seconds: of the watchdog's limit, and how long each disturbance lasts. */
    @Tag("long")
    @Tag("alone")
    @Test
    void d3_aPause_aSlowStore_andAFullDisk_endNothing() throws Exception {
        disturb("3", 4);
    }

    @Tag("long")
    @Test
    void d3_aPauseOfAMinute_aSlowStore_andADiskFullForAMinute_endNothing() throws Exception {
        disturb(REAL_LIMIT, 60);
    }

    private void disturb(String limit, int seconds) throws Exception {
        try (SmallDisk disk = new SmallDisk(dir.resolve("data"), "12m");
                GatewayProcess gateway = failing(limit, "nobody", How.SLOW_STORE);
                MemberChannel one = node(gateway, 1);
                MemberChannel two = node(gateway, 2);
                MemberChannel three = node(gateway, 3)) {
            register(one, 1, 1);
            gateway.process().stop();
            Thread.sleep(Duration.ofSeconds(seconds).toMillis());
            gateway.process().resume();
            assertThat(listed(one)).containsExactly(1);

            disk.fill();
            await().untilAsserted(() -> assertThatThrownBy(() -> register(two, 2, 2))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            refused -> assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE)));
            Thread.sleep(Duration.ofSeconds(seconds).toMillis());
            assertThat(gateway.process().isAlive()).isTrue();
            assertThat(health(one)).isEqualTo(ServingStatus.SERVING);
            disk.free();
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class).until(() -> {
                register(two, 2, 2);
                return true;
            });

            Files.createFile(dir.resolve("fail"));
            register(three, 3, 3); // takes five seconds
            assertThat(listed(one)).containsExactly(1, 2, 3);
            assertThat(health(one)).isEqualTo(ServingStatus.SERVING);
            assertThat(gateway.process().isAlive()).isTrue();
            assertThat(gateway.log()).noneMatch(line -> line.contains("has not come round"));
        }
    }
}
