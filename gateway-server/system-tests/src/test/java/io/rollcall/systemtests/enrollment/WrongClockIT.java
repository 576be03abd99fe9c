package io.rollcall.systemtests.enrollment;

import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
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
import org.junit.jupiter.params.provider.ValueSource;

/** Starts nodes whose clock is wrong by the given number of days, and then corrects the clock. */
@Tag("long")
class WrongClockIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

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
