package io.rollcall.systemtests.distribution.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A real one-node Kubernetes cluster, which {@code scripts/kubernetes-node} runs. The test can reach its pods. */
final class Cluster implements AutoCloseable {
    /** A part of the benchmarking range of RFC 2544 that {@code TestNetwork} does not use. */
    private static final String NETWORK = "198.19." + ProcessHandle.current().pid() % 256;

    /** The address at which pods reach the test's own servers. */
    static final String HOST_ADDRESS = NETWORK + ".1";

    private static final int UNSUPPORTED_MACHINE = 77;

    private final Shell shell;
    private final Path dir;
    private final ChildProcess node;
    private final Map<JsonNode, Pod> podsByUid = new LinkedHashMap<>();

    /** Starts the cluster, and points the shell at it. Skips the calling test if the machine cannot run a kubelet. */
    Cluster(Shell shell, Path... images) throws IOException, InterruptedException {
        Tool.requireRoot("running a kubelet");
        this.shell = shell;
        // The node's root is another user, who cannot enter the test's own directory.
        dir = Files.createTempDirectory(Path.of("/tmp"), "kubernetes");
        List<String> command =
                new ArrayList<>(List.of(Checkout.path("scripts/kubernetes-node").toString(), dir.toString(), NETWORK));
        Stream.of(images).map(Path::toString).forEach(command::add);
        node = ChildProcess.command(command, Map.of());
        try {
            await("the node")
                    .atMost(Shell.TIMEOUT)
                    .until(() -> !node.isAlive() || node.lines().toString().contains("Node ready: "));
            assumeFalse(
                    !node.isAlive() && node.exitCode() == UNSUPPORTED_MACHINE, () -> String.join(" ", node.lines()));
            shell.enterNetworkOf(node.awaitLine("Node ready: ").replaceAll("\\D", ""));
            Files.copy(dir.resolve("kubeconfig"), shell.directory().resolve("kubeconfig"));
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    static Path releasedImage() {
        return Distribution.released("rollcall-image-VERSION.tar");
    }

    /**
     * Adapts a guide's values to this cluster. It has no registry, and must fit several gateways on two cores. It also
     * enforces no memory limits, so {@code MaxRAM} stands in for the chart's default.
     */
    static String adapt(String values) {
        return """
                javaOptions: -XX:MaxRAM=3g -XX:TieredStopAtLevel=1
                resources: {requests: {cpu: 10m, memory: 256Mi}}
                """ + values.replace("registry.example.org/", "localhost/");
    }

    /** Runs a script that calls {@code rollcall}, while the console's port is forwarded as in the guide. */
    String administer(String script) throws IOException, InterruptedException {
        try (ChildProcess forward =
                shell.start("exec kubectl -n rollcall port-forward service/rollcall-console 8443")) {
            forward.awaitLine("Forwarding from");
            return shell.run("PATH=" + Distribution.tree().resolve("bin") + ":$PATH\n" + script);
        }
    }

    /** Returns the JSON of {@code kubectl get}, or a missing node if the object does not exist. */
    JsonNode get(String namespace, String arguments) throws IOException, InterruptedException {
        shell.run("kubectl -n %s get %s --ignore-not-found -o json > object.json".formatted(namespace, arguments));
        return new JsonMapper()
                .readTree(shell.directory().resolve("object.json").toFile());
    }

    /** Waits until a pod of this name has passed its startup probes. Returns the same object until it is replaced. */
    Pod pod(String namespace, String name) throws IOException {
        JsonNode object = await(name + " to start")
                .atMost(Shell.TIMEOUT)
                .pollInterval(Pod.POLL_INTERVAL)
                .until(
                        () -> get(namespace, "pod/" + name),
                        pod -> pod.at("/status/containerStatuses/0/started").asBoolean()
                                && !pod.get("metadata").has("deletionTimestamp"));
        JsonNode uid = object.at("/metadata/uid");
        if (!podsByUid.containsKey(uid)) {
            String follow = "exec kubectl -n %s logs --follow --all-containers %s".formatted(namespace, name);
            podsByUid.put(uid, new Pod(this, object, shell.start(follow)));
        }
        return podsByUid.get(uid);
    }

    /** Returns every pod that {@link #pod} has returned, including the deleted ones. */
    List<Pod> seenPods() {
        return List.copyOf(podsByUid.values());
    }

    /** Returns the directory that holds a PersistentVolumeClaim's files. */
    Path volume(String namespace, String claim) throws IOException, InterruptedException {
        return dir.resolve("volumes")
                .resolve(get(namespace, "pvc/" + claim).at("/spec/volumeName").asString());
    }

    @Override
    public void close() throws IOException, InterruptedException {
        podsByUid.values().forEach(Pod::stopFollowing);
        try (node) {
            if (node.isAlive()) {
                // The events explain a pod that has not started.
                shell.attempt(
                        "kubectl get events --all-namespaces --field-selector type=Warning --request-timeout=20s");
                node.type("stop");
                assertThat(node.exitCode()).as("%s", node.lines()).isZero();
            }
        } finally {
            MoreFiles.deleteRecursively(dir, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        // The kernel removes the network in the background, and the next cluster uses the same addresses.
        await("the end of the node's network")
                .until(() -> NetworkInterface.getByInetAddress(InetAddress.getByName(HOST_ADDRESS)) == null);
    }
}
