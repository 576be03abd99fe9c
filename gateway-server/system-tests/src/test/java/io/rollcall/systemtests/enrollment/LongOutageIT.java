package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayClock;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that keys expire only if they could have renewed. */
@Tag("e2e")
class LongOutageIT {
    @Test
    void anOldBackup_renewsTheKeysThatWereValidWhenItWasMade(@TempDir Path dir) throws Exception {
        GatewayClock clock = new GatewayClock();
        GatewayBuilder builder =
                GatewayBuilder.in(dir).options("--store", "sqlite").clock(clock);
        Path backup = dir.resolve("backup.zip");
        List<EnrollmentClient> keys = new ArrayList<>();
        try (EnrollingGateway admin = EnrollingGateway.start(builder)) {
            clock.stepWallClock(Duration.ofDays(-72)); // Both starts need a valid server certificate.
            String namespace = admin.newNamespace();
            for (int id = 1; id <= 4; id++) {
                EnrollmentClient key = new EnrollmentClient(namespace);
                assertThat(key.enroll(admin.gateway(), admin.token(namespace, 1))
                                .identity())
                        .isEqualTo("node/" + id);
                keys.add(key);
                if (id == 1) {
                    clock.stepWallClock(Duration.ofDays(32));
                }
            }
            admin.revoke(namespace, IdentityName.node(2));
            admin.gateway().maintainEnrollment();
            BackupCommands.run(0, builder, "backup", backup.toString());
        }
        clock.stepWallClock(Duration.ofDays(40));
        Files.move(dir.resolve("data"), dir.resolve("old-data"));
        BackupCommands.run(0, builder, "restore", backup.toString());

        try (InProcessGateway gateway = builder.start()) {
            assertThat(keys.get(0).renew(gateway, "node/1").error()).isEqualTo("key_expired");
            assertThat(keys.get(1).renew(gateway, "node/2").error()).isEqualTo("identity_revoked");
            clock.stepWallClock(Duration.ofDays(29));
            assertThat(keys.get(2).renew(gateway, "node/3").identity()).isEqualTo("node/3");
            clock.stepWallClock(Duration.ofDays(3));
            assertThat(keys.get(3).renew(gateway, "node/4").error()).isEqualTo("key_expired");
        }
    }
}
