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
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Pastes the README's installation, Java example and etcd example into shells on a gateway's host and three others. */
@Tag("long")
@Timeout(900)
class ReadmeClusterIT {
    @TempDir
    private Path dir;

    private final List<ChildProcess> terminals = new ArrayList<>();

    @Test
    void theBlocks_installAGateway_andFormAJavaClusterAndAnEtcdCluster() throws Exception {
        try (TestNetwork network = new TestNetwork()) {
            try {
                follow(network.add(), List.of(network.add(), network.add(), network.add()));
            } finally {
                terminals.forEach(ChildProcess::kill);
            }
        }
    }

    private void follow(Host gateway, List<Host> members) throws Exception {
        // The test's hosts have no names.
        String install = block("rollcall-gateway init").replace("$(hostname -f)", gateway.address());
        open(gateway, install + "echo installed; wait").awaitLine("installed");
        formJavaCluster(gateway);
        formEtcdCluster(gateway, members);
    }

    private void formJavaCluster(Host gateway) throws IOException {
        Path home = dir.resolve(gateway.address());
        Files.createSymbolicLink(home.resolve("gateway-client"), Checkout.path("gateway-client"));
        Files.writeString(
                home.resolve("JoinCluster.java"),
                readme().split("```java\n", 2)[1].split("```", 2)[0]);

        ChildProcess nodes = open(gateway, block("JoinCluster.java") + "wait");
        nodes.awaitLine("node 1 is ready");
        nodes.awaitLine("node 2 is ready");
        assertThat(nodes.lines()).containsOnlyOnce("bootstrap the cluster");
        nodes.kill();
    }

    private void formEtcdCluster(Host gateway, List<Host> members) throws Exception {
        String token = Pattern.compile("\\S{60,}")
                .matcher(run(gateway, block("--node-ids 1-3")))
                .results()
                .findFirst()
                .orElseThrow()
                .group();

        for (Host member : members) {
            open(member, "export ROLLCALL_JOIN_TOKEN='" + token + "'\n" + block("rollcall run"));
        }

        assertThat(run(members.get(2), block("client-files") + "etcdctl member list"))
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

    private String run(Host host, String commands) throws Exception {
        ChildProcess terminal = open(host, commands);
        assertThat(terminal.exitCode()).as("%s: %s", commands, terminal.lines()).isZero();
        return String.join("\n", terminal.lines());
    }

    /** Starts a shell whose user is not root, and has the archive's files in its home. No process outlives the shell. */
    private ChildProcess open(Host host, String commands) throws IOException {
        Path home = Files.createDirectories(dir.resolve(host.address()));
        Path installation = home.resolve("rollcall-" + Distribution.VERSION);
        if (Files.notExists(installation)) {
            Files.createSymbolicLink(installation, Distribution.tree());
        }
        List<String> command = new ArrayList<>(host.exec());
        command.addAll(List.of(Tool.UNSHARE.path(), "--map-user=nobody", "--pid", "--kill-child", "--mount-proc"));
        command.addAll(List.of("bash", "-ec", "cd\n" + commands + "\nexit"));
        String path = installation + "/bin:" + System.getenv("PATH") + ":"
                + Path.of(Tool.ETCD.path()).getParent();
        ChildProcess terminal = ChildProcess.command(command, Map.of("HOME", home.toString(), "PATH", path));
        terminals.add(terminal);
        return terminal;
    }
}
