package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GuideText;
import io.rollcall.systemtests.harness.SystemdContainer;
import io.rollcall.systemtests.harness.TestNetwork;
import io.rollcall.systemtests.harness.TestNetwork.Host;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the page for a small lab on three hosts. The server has real systemd, and a student pastes the console's
 * samples on the other two.
 */
@Tag("long")
@Timeout(900)
class LabGuideIT {
    private static final String PAGE = "lab.md";

    /** Leaves a newly installed package, and the two saved files in root's home directory. */
    private static final String LOSE_THE_SERVER = """
            cd
            systemctl disable --now rollcall-gateway
            install -m 600 /var/backups/rollcall/*.zip BACKUP.zip
            find /etc/rollcall /var/lib/rollcall /var/backups/rollcall -mindepth 1 -delete
            """;

    @TempDir
    private Path dir;

    @Test
    void aStudent_runsAnExperimentThreeTimes_andTheGatewayIsBackedUpAndRestored() throws Exception {
        try (TestNetwork network = new TestNetwork()) {
            Host host = network.add();
            Map<String, String> environment =
                    Map.of("PATH", "/usr/sbin:/usr/bin:/sbin:/bin", "HOME", "/root", "no_proxy", "*");
            try (SystemdContainer server =
                    new SystemdContainer(Files.createDirectory(dir.resolve("server")), host.exec(), environment)) {
                Path deb = Distribution.released("rollcall_VERSION_all.deb");
                Files.copy(deb, server.path("/run/" + deb.getFileName()));
                server.sh(Distribution.installJava());
                // The test's hosts have no names.
                String install =
                        GuideText.block(PAGE, "Install the gateway", 0).replace("gateway.example.org", host.address());
                assertThat(server.sh("cd /run\n" + install)).contains("The gateway is ready");
                server.sh(GuideText.block(PAGE, "Add five people", 0));

                ConsoleHttp ada = addAccount(server, host);
                ada.submit("/create-namespace", Map.of("name", "ada-mnist", "bootstrap-policy", "when-empty"));
                assertThat(ada.page("/connect?namespace=ada-mnist")).contains("value=\"1000\"", "value=\"24h\"");
                String page = ada.submit(
                                "/connect", Map.of("namespace", "ada-mnist", "uses", "1000", "lifetime", "24h"))
                        .body();
                runExperiments(page, network.add(), network.add());

                assertThat(server.sh("rollcall status ada-mnist --since 1h")).contains("No incidents.");
                assertThat(ada.page("/")).doesNotContain("Connect your first node");
                server.sh(GuideText.block(PAGE, "Back up", 0));
                assertThat(server.sh("ls /var/backups/rollcall; tar -tf ~/rollcall-keys.tar.gz"))
                        .contains(".zip", "master.key");

                server.sh(LOSE_THE_SERVER + GuideText.block(PAGE, "Back up", 1));
                assertThat(server.sh("rollcall namespace list --timeout 5m")).contains("ada-mnist");
            }
        }
    }

    private static ConsoleHttp addAccount(SystemdContainer server, Host host) throws Exception {
        HttpClient http = HttpClient.newBuilder()
                .sslContext(ConsoleHttp.trusting(server.path("/etc/rollcall/ca.pem")))
                .build();
        String url = "https://" + host.address() + ":8443";
        ConsoleHttp admin = new ConsoleHttp(http, url);
        admin.signIn(
                "admin",
                server.sh(GuideText.block(PAGE, "Install the gateway", 1)).strip());
        ConsoleHttp ada = new ConsoleHttp(http, url);
        ada.signIn("ada", admin.addTeamAccount("ada", "administrator", "ada"));
        return ada;
    }

    /** Runs the Python sample on one host, and on the other host first the Java sample and then the Python one. */
    private void runExperiments(String page, Host first, Host second) throws Exception {
        String token =
                "export ROLLCALL_CREDENTIALS=/dev/null/of-another-token\n" + copied(page, "export ROLLCALL_JOIN_TOKEN");
        for (String other : List.of("JoinCluster.java", "join.py", "join.py")) {
            try (ChildProcess one = paste(first, token + "\n" + copied(page, "join.py"))) {
                one.awaitLine("bootstrap the cluster");
                try (ChildProcess two = paste(second, token + "\n" + copied(page, other))) {
                    two.awaitText("is ready");
                    assertThat(two.lines()).anyMatch(line -> line.startsWith("join node"));
                    two.terminate();
                }
                assertThat(one.interrupt()).isZero();
                assertThat(one.lines()).noneMatch(line -> line.contains("Traceback"));
            }
        }
    }

    /** Returns what one of the page's Copy buttons copies. */
    private static String copied(String page, String containing) {
        return Pattern.compile("data-copy=\"([^\"]*)\"")
                .matcher(page)
                .results()
                .map(match -> match.group(1)
                        .replace("&#34;", "\"")
                        .replace("&#39;", "'")
                        .replace("&lt;", "<")
                        .replace("&gt;", ">")
                        .replace("&amp;", "&"))
                .filter(text -> text.contains(containing))
                .findFirst()
                .orElseThrow();
    }

    /** Runs the lines in a directory with the release's files. The last command replaces the shell, to get its signals. */
    private ChildProcess paste(Host host, String lines) throws IOException {
        Path home = Files.createDirectories(dir.resolve(host.address()));
        String files = "cp '%s'/*.whl . && tar -xzf '%s'\n"
                .formatted(Distribution.released("python"), Distribution.released("rollcall-cli-VERSION.tar.gz"));
        List<String> command = new ArrayList<>(host.exec());
        command.addAll(List.of("bash", "-ec", "cd\n" + files + lines.strip().replaceFirst("[^\n]*$", "exec $0")));
        String path = System.getProperty("java.home") + "/bin:/usr/bin:/bin";
        return ChildProcess.command(command, Map.of("HOME", home.toString(), "PATH", path, "PIP_NO_INDEX", "1"));
    }
}
