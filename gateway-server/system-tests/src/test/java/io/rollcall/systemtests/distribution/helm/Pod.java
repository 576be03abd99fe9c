package io.rollcall.systemtests.distribution.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** A pod that has started in the {@link Cluster}. Its log remains available after the pod is deleted. */
final class Pod {
    /** The interval for a condition that runs kubectl, which would otherwise compete with the pods for the CPU. */
    static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Cluster cluster;
    private final JsonNode object;
    private final ChildProcess follower;

    /** @param follower a process that prints the log of all containers */
    Pod(Cluster cluster, JsonNode object, ChildProcess follower) {
        this.cluster = cluster;
        this.object = object;
        this.follower = follower;
    }

    String address() {
        return object.at("/status/podIP").asString();
    }

    /** Returns the number of a named port of the first container. */
    int port(JsonNode name) {
        return object.at("/spec/containers/0/ports")
                .valueStream()
                .filter(port -> port.get("name").equals(name))
                .findFirst()
                .orElseThrow()
                .get("containerPort")
                .asInt();
    }

    /** Sends the request of one of a gateway's probes now. The kubelet acts only after several failures. */
    boolean passes(String probe) throws InterruptedException {
        JsonNode get = object.at("/spec/containers/0").get(probe).get("httpGet");
        return Https.probe("https://" + address() + ":" + port(get.get("port"))
                + get.get("path").asString());
    }

    /** Returns how often the kubelet has restarted the pod's containers. The pod must still exist. */
    int restarts() throws IOException, InterruptedException {
        JsonNode metadata = object.get("metadata");
        JsonNode current = cluster.get(
                metadata.get("namespace").asString(),
                "pod/" + metadata.get("name").asString());
        assertThat(current.at("/metadata/uid")).isEqualTo(metadata.get("uid"));
        return current.findValues("restartCount").stream()
                .mapToInt(JsonNode::asInt)
                .sum();
    }

    List<String> log() {
        return follower.lines();
    }

    void awaitLog(String text) {
        follower.awaitText(text);
    }

    void stopFollowing() {
        follower.close();
    }
}
