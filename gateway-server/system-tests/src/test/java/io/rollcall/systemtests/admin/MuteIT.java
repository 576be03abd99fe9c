package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mutes a cluster with the command line, on the real stores. */
@Tag("e2e")
class MuteIT {
    private static final String MUTE = "cluster mute alpha --for 2h --reason upgrade";
    private static final String MUTED = "muted by token/\\S+ until [-0-9]+T[:0-9]+Z: upgrade";

    @TempDir
    private Path dir;

    @Test
    void aMute_isShownByStatus_andSurvivesARestart() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options(AdminCli.TOKEN_OPTION);
        try (InProcessGateway gateway = builder.start()) {
            builder = builder.certs(gateway.certs());
            AdminCli cli = AdminCli.at(gateway);
            cli.assertFails("cluster mute alpha --reason upgrade", 2, "--for");
            cli.assertFails("cluster mute alpha --for 2h", 2, "--reason");
            cli.assertFails(MUTE.replace("2h", "99999d"), 2, "from 1s to 7d");
            cli.assertFails(MUTE.replace("alpha", "unknown"), 5, "Namespace not found");

            assertThat(cli.ok(MUTE).out()).containsPattern("alpha is " + MUTED);
        }
        try (InProcessGateway gateway = builder.start()) {
            AdminCli cli = AdminCli.at(gateway);
            assertThat(cli.ok("status").out()).containsPattern("alpha +empty .* " + MUTED);
            assertThat(cli.ok("status alpha").out()).containsPattern("\n" + MUTED);
            cli.assertFails(MUTE.replace("2h", "0s"), 2, "from 1s to 7d");
            assertThat(cli.run("status alpha --check").exitCode())
                    .as("a mute does not make a cluster healthy")
                    .isEqualTo(6);

            cli.ok("cluster unmute alpha");

            assertThat(cli.ok("status alpha").out()).doesNotContain("muted");
            assertThat(cli.ok("cluster unmute alpha --json").out()).contains("\"mute\":null");
        }
    }

    @Test
    void theGatewaysOfACluster_shareAMute() throws Exception {
        try (InProcessGateway owner = onEtcd("a").start();
                InProcessGateway standby = onEtcd("b").certs(owner.certs()).start()) {
            AdminCli.at(standby).ok(MUTE);
            awaitMetric(owner, 1);
            awaitMetric(standby, 1);

            AdminCli.at(owner).ok("cluster unmute alpha");
            awaitMetric(standby, 0);
        }
    }

    private GatewayBuilder onEtcd(String name) {
        return GatewayBuilder.in(dir.resolve(name))
                .onEtcd()
                .options(AdminCli.TOKEN_OPTION, "--cluster-lease-ttl=60s", "--peer-port=0");
    }

    private static void awaitMetric(InProcessGateway gateway, int value) {
        await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                .contains("rollcall_health_muted{namespace=\"alpha\"} " + value));
    }
}
