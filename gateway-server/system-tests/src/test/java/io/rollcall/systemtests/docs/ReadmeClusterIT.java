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
    private static final String TUTORIAL = "../getting-started.md";
    private static final String ADMIN = "export ROLLCALL_ADMIN=dev-certs/admin.json\n";
    private static final String INSTALL = """
            rollcall-gateway init --dns-name $(hostname -f)
            rollcall-gateway serve &
            rollcall status --wait 5m
            """;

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
        ChildProcess gateway = open(ada, block("scripts/dev-certs"));
        gateway.awaitLine("Gateway ready");
        String python = GuideText.block(TUTORIAL, "The same program in Python", 0);
        run(ada, python.lines().findFirst().orElseThrow());
        String legacy = GuideText.section("migration.md", "Try the adapter").split("```\\w*\n", 3)[1];
        Files.writeString(ada.home().resolve("node.py"), legacy);

        for (int run = 0; run < 2; run++) {
            formAndLeave(ada, block("node-1"), block("node-2"));
        }
        String printed = String.join("\n", gateway.lines()).split("its own terminal:\n", 2)[1];
        List<String> commands = printed.replace("\\\n", "").lines().toList();
        formAndLeave(ada, commands.get(0), commands.get(1));
        formAndLeave(ada, python.lines().toList().getLast().replace("node-3", "node-1"), block("node-2"));
        for (int run = 0; run < 2; run++) {
            formAndLeave(ada, "~/venv/bin/python node.py 1", "~/venv/bin/python node.py 2");
        }

        assertThat(run(ada, ADMIN + "rollcall status alpha --since 1h")).contains("No incidents.");
    }

    /** Stops each node as with Ctrl-C, except for the legacy program, which asks for Enter. */
    private void formAndLeave(User user, String firstCommand, String secondCommand) throws Exception {
        ChildProcess first = open(user, firstCommand);
        first.awaitLine(BOOTSTRAPS);
        ChildProcess second = open(user, secondCommand);
        second.awaitLine("join node 1");
        assertThat(run(user, ADMIN + "rollcall status alpha --wait 1m --nodes 2"))
                .contains("healthy, 2 of 2 ready");

        for (ChildProcess node : List.of(first, second)) {
            if (firstCommand.contains("node.py")) {
                node.type("");
            } else {
                ProcessHandle program = ProcessHandle.of(node.pid())
                        .orElseThrow()
                        .descendants()
                        .toList()
                        .getLast();
                assertThat(new ProcessBuilder("kill", "-INT", Long.toString(program.pid()))
                                .start()
                                .waitFor())
                        .isZero();
            }
            assertThat(node.exitCode()).isIn(0, 130);
            assertThat(node.lines()).noneMatch(line -> line.matches(".*(Traceback|Exception|WARNING).*"));
        }
        assertThat(run(user, ADMIN + "rollcall status alpha")).contains("empty");
    }

    @Test
    void anInstalledGateway_formsAJavaClusterAndAnEtcdCluster() throws Exception {
        User ada = newUser(network.add());
        startGateway(ada, INSTALL);

        ChildProcess nodes = open(ada, (block("ROLLCALL_JOIN_TOKEN").strip() + " &\n").repeat(2) + "wait");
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

        startGateway(ada, INSTALL);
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

    private User newUser(Host host) throws Exception {
        User user = new User(host, Files.createTempDirectory(dir, "home"));
        Files.createDirectory(user.home().resolve("gateway-client"));
        for (String name : List.of(
                "scripts", "target", "certs-dev", "gateway-server", "gateway-client/cli", "gateway-client/examples")) {
            Files.createSymbolicLink(user.home().resolve(name), Checkout.path(name));
        }
        run(user, "cp -R '" + Checkout.path("gateway-client/python") + "' gateway-client"); // pip builds in place.
        run(user, "tar -xzf '" + Distribution.archive() + "'");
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
                        System.getProperty("java.home") + "/bin",
                        "/usr/bin",
                        System.getenv("PATH"),
                        Path.of(Tool.ETCD.path()).getParent().toString()));
        ChildProcess terminal = ChildProcess.command(command, environment);
        terminals.add(terminal);
        return terminal;
    }
}
