package io.rollcall.systemtests.distribution.helm;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.systemtests.harness.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/**
 * Stands in for the kubelet. Runs a {@link Pod} for each pod object, keeps its volumes current
 * and reports its readiness. Each new pod gets a new IP address. This class works only while a test waits in it.
 */
final class FakeKubelet implements AutoCloseable {
    static final String ETCD_HOST = "etcd.example.org";

    private final ControlPlane api;
    private final TestNetwork network;
    private final Path machine;
    private final Map<JsonNode, Pod> podsByUid = new HashMap<>();
    private final List<Pod> started = new ArrayList<>();

    FakeKubelet(ControlPlane api, TestNetwork network, Path machine) throws IOException {
        this.api = api;
        this.network = network;
        this.machine = Files.createDirectory(machine);
        Files.writeString(
                machine.resolve("hosts"), "127.0.0.1 localhost\n" + network.etcdAddress() + " " + ETCD_HOST + "\n");
    }

    /** Stands in for a Service, by making its DNS name lead to one pod. */
    void resolve(String name, Pod pod) throws IOException {
        Files.writeString(machine.resolve("hosts"), pod.address() + " " + name + "\n", StandardOpenOption.APPEND);
    }

    /** Returns a shell function that runs {@code kubectl -n NAMESPACE exec [-i] POD -- COMMAND} in the pod. */
    String execFunction() {
        return """
                kubectl() {
                  [[ ${3:-} == exec ]] || { command kubectl "$@"; return; }
                  shift 3
                  if [[ $1 == -i ]]; then sh "%1$s/$2.exec" "${@:4}"; else sh "%1$s/$1.exec" "${@:3}" </dev/null; fi
                }
                """.formatted(machine);
    }

    /** Runs the pods until the task, which runs in another thread, has completed. */
    <T> T during(Callable<T> task) throws Exception {
        FutureTask<T> result = new FutureTask<>(task);
        new Thread(result, "operator").start();
        try {
            until(result::isDone);
        } finally {
            result.cancel(true);
        }
        sync();
        return result.get();
    }

    /** Runs the pods until the condition holds. */
    void until(Callable<Boolean> condition) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(300)).until(() -> {
            sync();
            return condition.call();
        });
    }

    Pod pod(String name) {
        return podsByUid.values().stream()
                .filter(pod -> pod.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns all pods that have ever started, including the deleted ones. */
    List<Pod> started() {
        return List.copyOf(started);
    }

    private void sync() throws Exception {
        Map<JsonNode, JsonNode> objects = new HashMap<>();
        api.scheduledPods().forEach(object -> objects.put(object.at("/metadata/uid"), object));
        for (JsonNode uid : List.copyOf(podsByUid.keySet())) {
            if (!objects.containsKey(uid)) {
                podsByUid.remove(uid).stop();
            }
        }
        for (Map.Entry<JsonNode, JsonNode> entry : objects.entrySet()) {
            if (!podsByUid.containsKey(entry.getKey())) {
                Pod pod = new Pod(entry.getValue(), network.add(), machine, api);
                podsByUid.put(entry.getKey(), pod);
                started.add(pod);
            }
        }
        for (Pod pod : podsByUid.values()) {
            pod.sync(api);
            api.reportStatus(pod.object(), pod.passes("startupProbe") && pod.passes("readinessProbe"));
        }
    }

    @Override
    public void close() {
        started.forEach(Pod::kill);
    }
}
