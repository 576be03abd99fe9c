package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.SystemdContainer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs the Debian package under real systemd, which runs the gateway and its backup in their sandboxes. */
@Tag("long")
class BackupTimerIT {
    private static final String BACKUPS = "/var/backups/rollcall";
    private static final String METRIC = "rollcall_backup_timestamp_seconds";

    private SystemdContainer host;

    @BeforeEach
    void install(@TempDir Path dir) throws Exception {
        Tool.DPKG.path();
        Path deb = Distribution.released("rollcall_VERSION_all.deb");
        host = new SystemdContainer(
                dir,
                List.of(Tool.UNSHARE.path(), "--net"),
                Map.of("PATH", "/usr/sbin:/usr/bin:/sbin:/bin", "HOME", "/root", "no_proxy", "*"));
        Files.copy(deb, host.path("/run/rollcall.deb"));
        host.sh(Distribution.installJava() + "dpkg -i /run/rollcall.deb");
    }

    @AfterEach
    void discardHost() throws Exception {
        if (host != null) {
            host.close();
        }
    }

    @Test
    void aGatewayThatLostItsData_isRestoredFromTheTimersBackup() throws Exception {
        assertThat(timerState()).as("on a machine that runs no gateway").isEqualTo("inactive");
        host.sh("rollcall-gateway init --dns-name 127.0.0.1");
        startGateway();
        assertThat(timerState()).isEqualTo("active");
        assertThat(scrape()).doesNotContain(METRIC).doesNotContainPattern("rollcall_alarm\\{.*} 1");
        host.sh("""
                rollcall namespace create alpha
                rollcall enroll "$(rollcall join-token create alpha)" --credentials /root/node
                """);

        letTheTimerElapse();
        String backup = host.sh("ls " + BACKUPS + "/*.zip");
        assertThat(host.sh("runuser -u rollcall -- rollcall-gateway audit verify " + BACKUPS + "/*.audit.jsonl.gz"))
                .contains("Audit log OK");
        assertThat(host.sh("stat -c '%U %a' " + backup)).isEqualTo("rollcall 600");
        assertThat(scrape()).containsPattern(METRIC + " 1\\.\\d+E9");

        host.sh("systemctl stop rollcall-gateway; rm -r /var/lib/rollcall/*");
        assertThat(timerState()).isEqualTo("inactive");
        assertThatTheServiceRefusesToStart();
        assertThat(host.sh("runuser -u rollcall -- rollcall-gateway restore " + backup))
                .contains("1 namespace", "1 enrolled key");
        startGateway();
        // This succeeds only if the restore has brought back the namespace's CA and the node's key.
        host.sh("rollcall doctor --register --credentials /root/node");

        assertThat(host.sh("dpkg --purge rollcall")).contains("Keeping " + BACKUPS);
        assertThat(host.path(backup)).isNotEmptyFile();
    }

    /** The service runs in its sandbox, so this also shows that its first start could write to expect-store. */
    private void assertThatTheServiceRefusesToStart() throws Exception {
        host.sh("""
                rm -r /var/lib/rollcall
                rollcall-gateway init --dns-name 127.0.0.1
                systemctl start rollcall-gateway
                """);
        await().pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(host.sh("journalctl -u rollcall-gateway"))
                        .contains("registry.db is missing, but the configuration expects a store"));
        host.sh("systemctl stop rollcall-gateway");
    }

    /** Simulates a night in which the machine was off, so that the timer runs the missed backup immediately. */
    private void letTheTimerElapse() throws Exception {
        host.sh("""
                systemctl stop rollcall-backup.timer
                touch -d '2 days ago' /var/lib/systemd/timers/stamp-rollcall-backup.timer
                mkdir /etc/systemd/system/rollcall-backup.timer.d
                printf '[Timer]\\nRandomizedDelaySec=0\\n' >/etc/systemd/system/rollcall-backup.timer.d/now.conf
                systemctl daemon-reload
                systemctl start rollcall-backup.timer
                """);
        await().pollInterval(Duration.ofMillis(500))
                .until(() -> !property("rollcall-backup", "ExecMainExitTimestampMonotonic")
                        .equals("0"));
        assertThat(property("rollcall-backup", "Result")).isEqualTo("success");
    }

    private void startGateway() throws Exception {
        host.sh("systemctl enable --now rollcall-gateway");
        String log = "journalctl _SYSTEMD_INVOCATION_ID=" + property("rollcall-gateway", "InvocationID");
        await().pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(host.sh(log)).contains("Gateway ready:"));
    }

    private String timerState() throws Exception {
        return property("rollcall-backup.timer", "ActiveState");
    }

    private String property(String unit, String name) throws Exception {
        return host.sh("systemctl show -P " + name + " " + unit);
    }

    private String scrape() throws Exception {
        return host.sh("""
                curl -fsS --cacert /etc/rollcall/ca.pem --oauth2-bearer "$(cat /var/lib/rollcall/metrics-token)" \\
                  https://127.0.0.1:8443/metrics | grep -E '^rollcall_(alarm|backup)'
                """);
    }
}
