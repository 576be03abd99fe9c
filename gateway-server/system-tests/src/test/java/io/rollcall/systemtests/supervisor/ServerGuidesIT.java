package io.rollcall.systemtests.supervisor;

import static io.rollcall.systemtests.supervisor.ServerCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.distribution.Distribution;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Follows each server's guide and the runbook on one member, as root under real systemd, and with the server's own
 * user. Only apt-get is left out, because the server's programs are already unpacked.
 */
@Tag("long")
@Timeout(1200)
class ServerGuidesIT {
    private ServerCluster cluster;
    private SystemdHost host;
    private ServerGuide guide;

    @ParameterizedTest
    @EnumSource
    void theGuide_leadsFromTheInstallationToARestoredBackup(StockServer server, @TempDir Path dir) throws Exception {
        try (ServerCluster started = ServerCluster.inNetwork(server, dir);
                SystemdHost booted = new SystemdHost(started.machine(1), server)) {
            cluster = started;
            host = booted;
            guide = new ServerGuide(server);
            install();

            run(guide.block("Connect an application", 0) + "rsync -r /tmp/shop-tls .");
            run(guide.block("Back up", 0));
            assertThat(query()).contains("hello");
            if (server == StockServer.ETCD) {
                limitEtcdsUsers();
                fillAndRepairEtcd();
            }

            stopAndReadThePosition();
            restoreTheBackup();
            assertThat(query()).contains("hello");
        }
    }

    private void install() throws Exception {
        String archive = "rollcall-cli-VERSION.tar.gz";
        host.installServer();
        run(guide.block("Install", 1)
                .replaceFirst("apt-get .*", "")
                .replace(archive, Distribution.released(archive).toString()));
        run(guide.block("Start the cluster", 0).replace("JOIN-TOKEN", cluster.tokenFor(1)));
        awaitReadyNodes(1);
        assertThat(run("""
                supervisor=/proc/$(systemctl show --property MainPID --value $UNIT)
                runuser -u $user -- cat $supervisor/environ $supervisor/cmdline $supervisor/fd/9 | tr '\\0' ' '
                """)).as("what the server can read").contains("VOLUME=").doesNotContain("rollcall1.");
        if (guide.server() != StockServer.GALERA) {
            assertThat(run(guide.block("Administer the cluster", 0)))
                    .contains(cluster.machine(1).address());
        }
    }

    private String query() throws Exception {
        return run(guide.block("Connect an application", 1));
    }

    private void limitEtcdsUsers() throws Exception {
        String heading = "Limit what applications can do";
        run(guide.block(heading, 0) + guide.block(heading, 1) + "rsync -r /tmp/http-tls .");
        String signIn = guide.block(heading, 2);
        String write = guide.block("Connect an application", 1);

        assertThat(run(signIn)).contains("\"token\"");
        assertThat(query()).contains("hello");
        assertThat(outputOfFailure(signIn.replace("http-tls", "shop-tls"))).contains("400");
        assertThat(outputOfFailure(write.replace("shop-tls", "http-tls")))
                .containsAnyOf("permission denied", "user name is empty");
        assertThat(outputOfFailure(write.replace("/shop/", "/other/"))).contains("permission denied");
    }

    private void fillAndRepairEtcd() throws Exception {
        run("echo ETCD_QUOTA_BACKEND_BYTES=2000000 >>/etc/default/$UNIT; systemctl restart $UNIT");
        awaitReadyNodes(1);
        run("for write in $(seq 50); do head -c 300000 /dev/zero | ctl put large || break; done");
        awaitReadyNodes(0);
        assertThat(run("journalctl -u $UNIT --grep 'rollcall: '")).contains("etcd is full");

        run(DisasterGuide.block("When etcd is full", 0));

        awaitReadyNodes(1);
        assertThat(query()).contains("hello");
    }

    private void stopAndReadThePosition() throws Exception {
        assertThat(outputOfFailure(DisasterGuide.block(DisasterGuide.FORM_AGAIN, 1)))
                .contains("stop its service first");
        run(DisasterGuide.block(DisasterGuide.FORM_AGAIN, 0));
        String position = run(DisasterGuide.block(DisasterGuide.FORM_AGAIN, 1));
        assertThat(position).matches("[1-9][0-9.]*");

        String refusal = outputOfFailure("$recipe position $volume");
        assertThat(refusal).contains("belongs to another user");
        assertThat(run(refusal.replaceFirst(".*; run: ", ""))).isEqualTo(position);
    }

    private void restoreTheBackup() throws Exception {
        DisasterGuide runbook = new DisasterGuide(guide.server());
        run("cd /\n" + runbook.restoreCommands("/var/backups/$server/*"));
        run(DisasterGuide.block(DisasterGuide.FORM_AGAIN, 2).replace("recover", "recover --yes"));
        awaitReadyNodes(1);
        assertThat(run("find $volume ! -user $user")).isEmpty();
    }

    private String outputOfFailure(String commands) throws Exception {
        return run("if {\n" + commands + "\n}; then exit 1; fi");
    }

    /** Starts in root's home, which the server's user cannot read. */
    private String run(String commands) throws Exception {
        String script = new DisasterGuide(guide.server()).variables() + guide.adminFunction() + "cd\n" + commands;
        return host.sh(script.replace("MEMBER", cluster.machine(1).address()));
    }

    private void awaitReadyNodes(int count) {
        eventually("ready members", () -> assertThat(cluster.countReadyNodes()).isEqualTo(count));
    }
}
