package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.WallClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts nodes whose clock is wrong, and then corrects the clock. */
@Tag("long")
class WrongClockIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION =
            new GatewayExtension(builder -> builder.enrollment().options(AdminCli.TOKEN_OPTION));

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway admin = new EnrollingGateway(gateway);

    @TempDir
    private Path dir;

    private WallClock clock;

    private ChildProcess start(int days, String... arguments) throws IOException {
        clock = new WallClock(dir);
        clock.step(Duration.ofDays(days));
        return ChildProcess.rollcall(List.of(), List.of(), clock.environment(), arguments);
    }

    private void assertWaitsForTheClock(int days, String success, String... arguments) throws Exception {
        try (ChildProcess node = start(days, arguments)) {
            node.awaitText("clock");
            clock.step(Duration.ZERO);
            node.awaitText(success);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-4000, 1, 4000})
    void anEnrollment_waits(int days) throws Exception {
        String token = admin.token(admin.newNamespace(), 1).format();

        assertWaitsForTheClock(
                days, "enrolled node/1", "enroll", token, "--keep", "--timeout=3s", "--credentials=" + dir);
    }

    @ParameterizedTest
    @ValueSource(ints = {-4000, 1, 4000})
    void aNodeWhoseCredentialsExpiredWhileItWasOff_waits(int days) throws Exception {
        Enrollment.in(dir, Duration.ofMinutes(1))
                .enroll(admin.token(admin.newNamespace(), 1).format());
        EnrolledFiles.expire(dir);

        assertWaitsForTheClock(
                days, "node 1 registered", "register", "--address=:5000", "--timeout=3s", "--credentials=" + dir);
    }

    @ParameterizedTest
    @ValueSource(ints = {-4000, 4000})
    void aNodeThatDoesNotRenew_waits(int days) throws Exception {
        assertWaitsForTheClock(days, "node 1 registered", joinWithoutRenewals());
    }

    @ParameterizedTest
    @CsvSource({
        "java, 10, ahead of", "java, -10, behind", "java, 2880, ahead of",
        "python, 10, ahead of", "python, -10, behind", "python, 2880, ahead of"
    })
    void theStatus_namesTheClock_untilItIsCorrected(String client, int minutes, String direction) throws Exception {
        String namespace = admin.newNamespace();
        Enrollment.in(dir, Duration.ofMinutes(1))
                .enroll(admin.token(namespace, 1).format());
        EnrolledFiles.makeDue(dir);
        clock = new WallClock(dir);
        // To simulate a node that is behind, move the gateway's clock forward instead. The server certificate is only
        // minutes old, so a node in the past would reject it as not yet valid.
        Duration gatewayOffset = Duration.ofMinutes(Math.max(0, -minutes));
        gateway.clock().stepWallClock(gatewayOffset);
        clock.step(gatewayOffset.plusMinutes(minutes));
        AdminCli cli = AdminCli.at(gateway);

        try (ChildProcess node = startClient(client)) {
            await().untilAsserted(() ->
                    assertThat(cli.run("status " + namespace).out()).contains("clock skew keeps node 1", direction));
            node.awaitText("clock");
            clock.step(gatewayOffset);
            await().untilAsserted(
                            () -> assertThat(cli.run("status " + namespace).out())
                                    .contains(namespace)
                                    .doesNotContain("clock"));
        } finally {
            gateway.clock().stepWallClock(gatewayOffset.negated());
        }
    }

    private ChildProcess startClient(String client) throws IOException {
        if (client.equals("java")) {
            return ChildProcess.rollcall(
                    List.of(), List.of(), clock.environment(), "enroll", "--keep", "--credentials=" + dir);
        }
        String program = """
                import logging, rollcall, sys
                logging.basicConfig()
                rollcall.GatewayClient(credentials=sys.argv[1]).join("10.0.0.1", 5000).wait_for_end()
                """;
        String path = "PYTHONPATH=" + Checkout.path("gateway-client/python/src");
        return ChildProcess.command(
                List.of("env", path, "/usr/bin/python3", "-B", "-c", program, dir.toString()), clock.environment());
    }

    @Test
    void credentialsThatHaveExpiredOnlyOnTheNodesClock_areUsed() throws Exception {
        try (ChildProcess node = start(2, joinWithoutRenewals())) {
            node.awaitText("node 1 registered");
        }
    }

    /** A copy of the certificate is not part of the enrolled directory, so the client does not renew it. */
    private String[] joinWithoutRenewals() throws Exception {
        Enrollment.in(dir, Duration.ofMinutes(1))
                .enroll(admin.token(admin.newNamespace(), 1).format());
        Path copy = Files.copy(dir.resolve("cert.pem"), dir.resolve("copy.pem"));
        return new String[] {
            "register",
            "--address=:5000",
            "--timeout=3s",
            "--target=" + gateway.target(),
            "--credentials=" + dir,
            "--cert=" + copy
        };
    }
}
