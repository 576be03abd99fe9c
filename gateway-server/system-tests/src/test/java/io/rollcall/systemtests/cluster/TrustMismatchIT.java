package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.LONG_LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests two gateways on a real etcd, of which only one has received the latest revocations. */
class TrustMismatchIT {
    private static final String ALARM = "the CRLs differ between this gateway and gateway ";

    @Test
    @Tag("long")
    void i1_i2_aRevocationAtOneGateway_raisesAnAlarmThatOnlyItsTenantSees(@TempDir Path dir) throws Exception {
        TenantFiles files = new TenantFiles(dir);
        String revoked = files.alpha
                .issuer()
                .revocationList(files.alpha.node(1).credential().certificate());
        Files.writeString(files.crl.resolveSibling("new-crl.pem"), revoked);
        Path peerCrl = Files.writeString(
                dir.resolve("peer-crl.pem"),
                files.certs
                        .serverIssuer()
                        .revocationList(files.certs
                                .serverIssuer()
                                .certificate(DevCerts.peer("retired"))
                                .certificate()));
        Path updated = Files.writeString(
                files.yaml.resolveSibling("updated.yaml"),
                files.original(files.yaml).replace("crl.pem", "new-crl.pem"));
        try (InProcessGateway outdated = files.gateway(dir.resolve("a"))
                        .onEtcd()
                        .options(LONG_LEASE, "--peer-port=0")
                        .start();
                InProcessGateway current = files.gateway(dir.resolve("b"))
                        .onEtcd()
                        .options(LONG_LEASE, "--peer-port=0", "--config=" + updated, "--peer-crl=" + peerCrl)
                        .start()) {
            await().until(() -> {
                current.clock().jump(Duration.ofSeconds(20));
                String log = String.join("\n", current.log());
                return log.contains("alpha: " + ALARM) && log.contains("gateway: the CRLs in peer-crl differ");
            });
            ConsoleHttp admin = new ConsoleHttp(current);
            admin.signIn("admin", outdated.consolePassword());
            assertThat(admin.page("/namespaces/alpha")).contains(ALARM, " at " + outdated.target());
            ConsoleHttp otherTenant = new ConsoleHttp(current);
            otherTenant.signIn("bea", admin.addAccount("bea", "administrator", "beta"));
            assertThat(otherTenant.page("/") + otherTenant.page("/namespaces/beta"))
                    .contains("beta")
                    .doesNotContain(ALARM);

            TenantFiles.write(files.crl, revoked);
            outdated.sendSighup();
            current.awaitLogged("alpha: alarm cleared (was: " + ALARM);
        }
    }
}
