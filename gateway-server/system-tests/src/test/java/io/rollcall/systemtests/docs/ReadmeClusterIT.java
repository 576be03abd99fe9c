package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GuideText;
import io.rollcall.systemtests.harness.TestNetwork;
import io.rollcall.systemtests.harness.TestNetwork.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pastes the blocks of the README, and of the walk-throughs that it links to, into the shells of users who are not root.
 * Each host has its own network, so the gateways use their default ports.
 */
@Tag("long")
@Timeout(900)
class ReadmeClusterIT {
    /** Makes pip use Debian's packages instead of downloading any. For this variable of pip, "false" means "yes". */
    private static final Map<String, String> OFFLINE_PIP = Map.of(
            "PYTHONPATH", "/usr/lib/python3/dist-packages", "PIP_NO_INDEX", "1", "PIP_NO_BUILD_ISOLATION", "false");

    private static final String BOOTSTRAPS = "bootstrap the cluster";

    @TempDir
    private Path dir;

    private final List<ChildProcess> terminals = new ArrayList<>();
    private TestNetwork network;

    /** A user whose home directory holds the unpacked archive, and also serves as the clone. */
    private record User(Host host, Path home) {}

    @BeforeEach
    void createNetwork() throws Exception {
        network = new TestNetwork();
    }

    @AfterEach
    void stop() throws Exception {
        terminals.forEach(ChildProcess::kill);
        if (network != null) {
            network.close();
        }
    }

    @Test
    void theFirstCluster_formsInEachRun_andLeavesNoIncident() throws Exception {
        User ada = newUser(network.add());
        save(ada, "node.py");
        open(ada, block("scripts/dev-certs")).awaitLine("Gateway ready");
        String admin = "export ROLLCALL_ADMIN=dev-certs/admin.json\n";

        for (int run = 0; run < 2; run++) {
            ChildProcess first = open(ada, block("node.py 1"));
            first.awaitLine(BOOTSTRAPS);
            ChildProcess second = open(ada, block("node.py 2"));
            second.awaitLine("join node 1");
            assertThat(run(ada, admin + "rollcall status lab")).contains("healthy, 2 of 2 ready");
            for (ChildProcess node : List.of(first, second)) {
                node.type("");
                assertThat(node.exitCode()).isZero();
            }
            assertThat(run(ada, admin + "rollcall status lab")).contains("empty");
        }
        assertThat(run(ada, admin + "rollcall status lab --since 1h")).contains("No incidents.");
    }

    @Test
    void anInstalledGateway_formsAPythonClusterAJavaClusterAndAnEtcdCluster() throws Exception {
        User ada = newUser(network.add());
        startGateway(ada, block("rollcall-gateway init"));

        save(ada, "join.py");
        run(ada, block("node.py 1").lines().findFirst().orElseThrow());
        open(ada, block("join.py")).awaitLine(BOOTSTRAPS);

        save(ada, "JoinCluster.java");
        ChildProcess nodes = open(ada, block("JoinCluster.java") + "wait");
        nodes.awaitLine("node 1 is ready");
        nodes.awaitLine("node 2 is ready");
        assertThat(nodes.lines()).containsOnlyOnce(BOOTSTRAPS);
        nodes.kill();

        formEtcdCluster(ada);
    }

    @Test
    void twoUsersOfOneHost_eachReachTheirOwnGateway() throws Exception {
        Host shared = network.add();
        User ada = newUser(shared);
        User bob = newUser(shared);
        Files.copy(
                Distribution.archive(),
                bob.home().resolve(Distribution.archive().getFileName()));

        startGateway(ada, block("rollcall-gateway init"));
        startGateway(bob, GuideText.block("production.md", "Without root", 0).replace("VERSION", Distribution.VERSION));

        for (User user : List.of(ada, bob)) {
            run(user, """
                    rollcall enroll "$(rollcall namespace create alpha --join-token)" --credentials ~/node
                    rollcall doctor --credentials ~/node
                    """);
        }
    }

    private void startGateway(User user, String commands) throws IOException {
        // The test's hosts have no names.
        String withAddress = commands.replace("$(hostname -f)", user.host().address());
        open(user, withAddress + "echo installed; wait").awaitLine("installed");
    }

    private void formEtcdCluster(User administrator) throws Exception {
        List<String> blocks = GuideText.blocks(GuideText.section("etcd.md", "Try it"));
        String token = Pattern.compile("\\S{60,}")
                .matcher(run(administrator, blocks.get(0)))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        List<User> members = List.of(newUser(network.add()), newUser(network.add()), newUser(network.add()));

        for (User member : members) {
            open(member, "export ROLLCALL_JOIN_TOKEN='" + token + "'\n" + blocks.get(1));
        }

        assertThat(run(members.get(2), blocks.get(2) + "etcdctl member list"))
                .contains("greeting\nhello", "started, node-1", "started, node-2", "started, node-3");
    }

    private static String readme() throws IOException {
        return Files.readString(Checkout.path("README.md"));
    }

    private static String block(String containing) throws IOException {
        return GuideText.blocks(readme()).stream()
                .filter(block -> block.contains(containing))
                .findFirst()
                .orElseThrow();
    }

    /** Saves the program that follows the README's instruction to save it under this name. */
    private static void save(User user, String name) throws IOException {
        String rest = readme().split("Save this program as `" + name + "`", 2)[1];
        Files.writeString(user.home().resolve(name), rest.split("```\\w*\n", 3)[1]);
    }

    private User newUser(Host host) throws Exception {
        User user = new User(host, Files.createTempDirectory(dir, "home"));
        Files.createDirectory(user.home().resolve("gateway-client"));
        for (String name : List.of("scripts", "target", "certs-dev", "gateway-server", "gateway-client/cli")) {
            Files.createSymbolicLink(user.home().resolve(name), Checkout.path(name));
        }
        run(user, "cp -R '" + Checkout.path("gateway-client/python") + "' gateway-client"); // pip builds in place.
        run(user, block("scripts/package").replace("scripts/package\n", "")); // scripts/test has run that command.
        return user;
    }

    private String run(User user, String commands) throws Exception {
        ChildProcess terminal = open(user, commands);
        assertThat(terminal.exitCode()).as("%s: %s", commands, terminal.lines()).isZero();
        return String.join("\n", terminal.lines());
    }

    /** Starts a shell in the user's home directory. No process outlives the shell. */
    private ChildProcess open(User user, String commands) throws IOException {
        List<String> command = new ArrayList<>(user.host().exec());
        command.addAll(List.of(Tool.UNSHARE.path(), "--map-user=nobody", "--pid", "--kill-child", "--mount-proc"));
        command.addAll(List.of("bash", "-ec", "cd\n" + commands + "\nexit"));
        Map<String, String> environment = new HashMap<>(OFFLINE_PIP);
        environment.put("HOME", user.home().toString());
        environment.put("PYTHONUNBUFFERED", "1"); // As on a terminal.
        environment.put("ROLLCALL_SKIP_BUILD", "true");
        environment.put(
                "PATH",
                String.join(
                        ":",
                        user.home() + "/rollcall-" + Distribution.VERSION + "/bin",
                        "/usr/bin",
                        System.getenv("PATH"),
                        Path.of(Tool.ETCD.path()).getParent().toString()));
        ChildProcess terminal = ChildProcess.command(command, environment);
        terminals.add(terminal);
        return terminal;
    }
}
