package io.rollcall.systemtests.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Runs the programs of a release and of this build in one directory, where they are installed as {@code old} and
 * {@code new}. The release is that of {@code .ci/last-release}, unless the property {@code rollcall.release} names
 * another. Closing this object kills the processes that it has started.
 */
final class TwoBuilds implements AutoCloseable {
    static final String OLD = "old";
    static final String NEW = "new";

    final Host first = new Host("first");
    final Host second = new Host("second");

    private final Path dir;
    private final String etcdPrefix = "/" + UUID.randomUUID();
    private final List<ChildProcess> processes = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();

    /** @param name distinguishes the data directories and the etcd prefix from those of other stores */
    record Store(String name, boolean isEtcd) {}

    TwoBuilds(Path dir) throws IOException {
        String name = System.getProperty(
                "rollcall.release",
                Files.readString(Checkout.path(".ci/last-release")).strip());
        Path release = Checkout.path("target/releases/" + name);
        assumeTrue(
                Files.exists(release.resolve("built")),
                "the release is missing (run scripts/build-earlier-release " + name + ")");
        this.dir = dir;
        environment.put("ROLLCALL_ADMIN", dir.resolve("config/admin.json").toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        environment.put("PYTHONPATH", release.resolve("python").toString());
        // Without a cache directory, the launcher starts no background process that could outlive the test.
        environment.put("XDG_CACHE_HOME", dir.resolve("missing").toString());
        environment.put("PATH", System.getenv("PATH"));
        for (Tool tool : List.of(Tool.ETCD, Tool.ETCDCTL)) {
            environment.merge("PATH", ":" + Path.of(tool.path()).getParent(), String::concat);
        }
        Files.createSymbolicLink(dir.resolve(OLD), release.resolve("installation"));
        Files.createSymbolicLink(dir.resolve(NEW), Distribution.tree());
    }

    /** The ports of one gateway, and the process that has them now. */
    final class Host {
        final int nodePort = TestPorts.reserve();
        final int enrollPort = TestPorts.reserve();
        final int consolePort = TestPorts.reserve();
        private final int peerPort = TestPorts.reserve();
        private final String name;
        ChildProcess gateway;

        private Host(String name) {
            this.name = name;
        }

        /** Starts a gateway without waiting for it. */
        ChildProcess launch(String build, Store store) throws IOException {
            gateway = start(build + "/bin/rollcall-gateway serve \"$@\"", options(store));
            return gateway;
        }

        void serve(String build, Store store) throws IOException {
            launch(build, store).awaitLine("Gateway ready:");
        }

        void stop() throws Exception {
            assertThat(gateway.terminate()).as("%s", gateway.lines()).isZero();
        }

        Path dataDir(Store store) {
            return dir.resolve(store.name() + "-" + name);
        }

        String[] options(Store store) {
            List<String> options = new ArrayList<>(List.of(
                    "--config=" + dir.resolve("config/gateway.yaml"),
                    "--data-dir=" + dataDir(store),
                    "--host=localhost",
                    "--port=" + nodePort,
                    "--console-port=" + consolePort,
                    "--enroll-port=" + enrollPort,
                    "--public-addresses=" + targets(),
                    "--enroll-addresses=localhost:" + first.enrollPort + ",localhost:" + second.enrollPort));
            if (store.isEtcd()) {
                options.addAll(List.of(
                        "--store=etcd",
                        "--peer-port=" + peerPort,
                        "--etcd-endpoints=" + SharedEtcd.get().endpoints(),
                        "--etcd-prefix=" + etcdPrefix + "-" + store.name() + "/",
                        "--etcd-compact=off"));
            }
            return options.toArray(String[]::new);
        }
    }

    /** Returns the node ports of both hosts. */
    String targets() {
        return "localhost:" + first.nodePort + ",localhost:" + second.nodePort;
    }

    Path path(String name) {
        return dir.resolve(name);
    }

    /** Starts a line of shell code, which refers to the arguments as $1, $2 and so on. */
    ChildProcess start(String command, String... arguments) throws IOException {
        Stream<String> shell = Stream.of("bash", "-c", "cd \"$0\" && exec " + command, dir.toString());
        ChildProcess process =
                ChildProcess.command(Stream.concat(shell, Stream.of(arguments)).toList(), environment);
        processes.add(process);
        return process;
    }

    /** Like {@link #start}, but waits until the command has succeeded, and returns its output. */
    List<String> run(String command, String... arguments) throws Exception {
        ChildProcess process = start(command, arguments);
        assertThat(process.exitCode())
                .as("%s printed: %s", command, process.lines())
                .isZero();
        return process.lines();
    }

    @Override
    public void close() throws IOException {
        for (ChildProcess process : processes) {
            if (process.isAlive()) {
                List<ProcessHandle> children = ProcessHandle.of(process.pid()).stream()
                        .flatMap(ProcessHandle::descendants)
                        .toList();
                process.close();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
        Files.delete(dir.resolve(OLD));
        Files.delete(dir.resolve(NEW));
    }
}
