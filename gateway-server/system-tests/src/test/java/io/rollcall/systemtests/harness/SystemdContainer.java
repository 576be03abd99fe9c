package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Runs real systemd in an overlay of this machine's root file system. Requires root. */
public class SystemdContainer implements AutoCloseable {
    private final Path home;
    private final List<String> network;
    private final Map<String, String> environment;
    private final String cgroup = "rollcall-test-" + UUID.randomUUID();
    private ChildProcess container;
    private ProcessHandle init;

    /**
     * Boots the container.
     *
     * @param home the directory that holds the container's changes to the file system
     * @param network the command prefix that enters the container's network namespace
     * @param environment the variables of each script
     */
    public SystemdContainer(Path home, List<String> network, Map<String, String> environment) throws Exception {
        Tool.requireRoot("booting systemd in a container");
        Tool.SYSTEMD_ANALYZE.path();
        this.home = home;
        this.network = network;
        this.environment = environment;
        boot();
    }

    private void boot() throws Exception {
        Path script = Checkout.path("gateway-server/system-tests/src/test/resources/servers/boot.sh");
        List<String> command = new ArrayList<>(network);
        command.addAll(List.of(Tool.UNSHARE.path(), "--mount", "--uts", "--ipc", "--pid", "--kill-child"));
        command.addAll(List.of("sh", "-e", script.toString(), home.toString(), cgroup));
        container = ChildProcess.command(command, Map.of());
        container.awaitLine("booting");
        init = ProcessHandle.of(container.pid())
                .orElseThrow()
                .children()
                .findFirst()
                .orElseThrow();
        sh("until systemctl -q is-active basic.target 2>/dev/null; do sleep 0.2; done");
    }

    /** Returns a path through which this JVM can access a file of the container. */
    public final Path path(String absolute) {
        return Path.of("/proc/" + init.pid() + "/root" + absolute);
    }

    /** Starts a script as root in the container. */
    public final ChildProcess begin(String script) throws IOException {
        return ChildProcess.command(
                List.of(Tool.NSENTER.path(), "--all", "--target=" + init.pid(), "bash", "-ec", script), environment);
    }

    /** Runs a script, which must succeed, and returns its output. */
    public final String sh(String script) throws IOException, InterruptedException {
        try (ChildProcess shell = begin(script)) {
            await(script).atMost(Duration.ofMinutes(5)).until(() -> !shell.isAlive());
            assertThat(shell.exitCode()).as("%s: %s", script, shell.lines()).isZero();
            return String.join("\n", shell.lines());
        }
    }

    public final void powerCycle() throws Exception {
        close();
        boot();
    }

    @Override
    public final void close() throws IOException, InterruptedException {
        try {
            sh("journalctl --no-pager -b -n 1000");
        } finally {
            init.destroyForcibly();
            container.exitCode();
            String script = "mount -t cgroup2 cgroup2 \"$0\"; find \"$0/$1\" -type d -delete";
            List<String> command =
                    List.of(Tool.UNSHARE.path(), "--mount", "sh", "-ec", script, home + "/cgroups", cgroup);
            assertThat(ChildProcess.command(command, Map.of()).exitCode()).isZero();
        }
    }
}
