package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import tools.jackson.databind.ObjectMapper;

/** Real torchrun agents, whose workers run the training script of the Python client's tests. */
public final class TorchrunJob implements AutoCloseable {
    public static final Path TORCHRUN = Tool.UNPACKED.resolve("torch/bin/torchrun");
    private static final Path WORKER = Checkout.path("gateway-client/python/tests/torchrun_worker.py");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ManagedNamespace namespace;
    private final String nnodes;
    private final Path packages;
    private final Map<Integer, ChildProcess> agents = new ConcurrentHashMap<>();

    /** @param world a value that changes whenever the workers restart */
    record Step(int step, int rank, int size, String weights, String world) {}

    /** @param python the interpreter of an environment that contains the client */
    TorchrunJob(ManagedNamespace namespace, String nnodes, Path python) throws IOException {
        this.namespace = namespace;
        this.nnodes = nnodes;
        packages = packagesOf(python);
    }

    /** Returns the directory that holds the packages of an interpreter's virtual environment. */
    public static Path packagesOf(Path python) throws IOException {
        try (Stream<Path> versions = Files.list(python.getParent().resolveSibling("lib"))) {
            return versions.findFirst().orElseThrow().resolve("site-packages");
        }
    }

    public static void requireTorch() {
        assumeTrue(
                Files.exists(TORCHRUN), "PyTorch is missing (scripts/test --all installs it if micromamba is present)");
    }

    /** @param host the command prefix of a simulated host, or an empty list to use loopback */
    ChildProcess startAgent(int id, String target, List<String> host) throws IOException {
        List<String> command = new ArrayList<>(host);
        command.addAll(List.of(
                TORCHRUN.toString(),
                "--nnodes=" + nnodes,
                "--max-restarts=3",
                "--rdzv-backend=rollcall",
                "--rdzv-endpoint=" + target,
                "--rdzv-conf=server_name=localhost,credentials=" + namespace.credentials(id),
                "--log-dir=" + namespace.dir.resolve("logs"),
                WORKER.toString(),
                namespace.dir.toString(),
                Integer.toString(id)));
        Map<String, String> environment = Map.of(
                "PYTHONPATH",
                packages.toString(),
                "OMP_NUM_THREADS",
                "1",
                "GLOO_SOCKET_IFNAME",
                host.isEmpty() ? "lo" : "eth0");
        agents.put(id, ChildProcess.command(command, environment));
        return agents.get(id);
    }

    /** Waits until exactly these nodes have made five more steps together. */
    void awaitTraining(Integer... ids) throws IOException {
        Map<Integer, Integer> before = new HashMap<>();
        for (int id : ids) {
            before.put(id, steps(id).size());
        }
        for (int id : ids) {
            namespace
                    .poll("nodes " + List.of(ids) + " to train together")
                    .untilAsserted(() -> assertThat(steps(id).stream()
                                    .skip(before.get(id))
                                    .filter(step -> step.size() == ids.length)
                                    .count())
                            .isGreaterThanOrEqualTo(5));
        }
    }

    /** Asserts that the gateway shows exactly these nodes as running, and the workers' rank 0 as the leader. */
    void assertGatewayShows(Integer... ids) throws IOException {
        String round = Long.toString(round());
        List<Node> nodes = namespace.nodes();
        assertThat(nodes).extracting(Node::id).containsExactlyInAnyOrder(ids);
        for (Node node : nodes) {
            assertThat(node.status()).isEqualTo(NodeStatus.ACTIVE);
            assertThat(node.metadata())
                    .containsEntry("torchrun.phase", "running")
                    .containsEntry("torchrun.round", round);
        }
        assertThat(namespace.leaderId()).as("the leader").isPresent();
        assertThat(latestStep(namespace.leaderId().orElseThrow()).rank())
                .as("the leader's rank")
                .isZero();
    }

    long round() {
        return namespace.observer().leader().term();
    }

    Step latestStep(int id) throws IOException {
        List<Step> steps = steps(id);
        return steps.getLast();
    }

    private List<Step> steps(int id) throws IOException {
        Path file = namespace.dir.resolve(id + ".steps");
        String text = Files.exists(file) ? Files.readString(file) : "";
        String completeLines = text.substring(0, text.lastIndexOf('\n') + 1);
        return JSON.readerFor(Step.class).<Step>readValues(completeLines).readAll();
    }

    /** Kills an agent and its worker, which would otherwise wait for an unreachable peer. */
    void kill(int id) {
        ChildProcess agent = agents.remove(id);
        List<ProcessHandle> workers = ProcessHandle.of(agent.pid()).stream()
                .flatMap(ProcessHandle::descendants)
                .toList();
        agent.close();
        workers.forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        agents.keySet().forEach(this::kill);
    }
}
