package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.cli.Main;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** Tests how {@code rollcall} waits for a team's limit of 100 actions in ten minutes. */
@Tag("e2e")
class RateLimitIT {
    private static final String PATH = "/namespaces/ml-trial/join-tokens";

    @Test
    void the101stJoinToken_waitsForTheLimit_evenIfTheIdleNamespaceIsDeletedMeanwhile(@TempDir Path dir)
            throws Exception {
        try (InProcessGateway gateway = GatewayBuilder.in(dir)
                .enrollment()
                .options(AdminCli.TOKEN_OPTION)
                .start()) {
            gateway.consoleClock().freeze();
            AdminCli admin = AdminCli.at(gateway);
            AdminCli team = new AdminCli(dir.resolve("team.json"));
            admin.ok("team create ml");
            admin.ok("api-token create jobs --team ml --output " + team.adminFile());
            String create = "namespace create ml-trial --delete-when-idle 1h";
            team.ok(create);
            String secret = new ObjectMapper()
                    .readTree(team.adminFile().toFile())
                    .get("token")
                    .asString();
            ApiClient api = new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), secret);
            for (int i = 0; i < 100; i++) {
                api.ok("POST " + PATH, "{}");
            }

            team.assertFails("join-token create ml-trial --timeout 9m", 1, "100 times", "remaining 600 s", "--timeout");
            team.assertFails("join-token create ml-trial --timeout 2h", 2, "1s to 1h");
            gateway.consoleClock().jump(Duration.ofMillis(599_500));
            StringWriter out = new StringWriter();
            StringWriter err = new StringWriter();
            String[] command = (create + " --join-token --timeout 2m --admin " + team.adminFile()).split(" ");
            FutureTask<Integer> job =
                    new FutureTask<>(() -> Main.run(new PrintWriter(out), new PrintWriter(err), command));
            new Thread(job).start();
            await().untilAsserted(() -> assertThat(err.toString()).contains("Trying again in 1 s"));
            admin.ok("namespace delete ml-trial --yes");
            gateway.consoleClock().jump(Duration.ofMillis(500));

            assertThat(job.get()).as("%s", err).isZero();
            assertThat(out.toString()).hasLineCount(1);
            assertThat(api.ok("GET " + PATH).get("join_tokens")).hasSize(1);
        }
    }
}
