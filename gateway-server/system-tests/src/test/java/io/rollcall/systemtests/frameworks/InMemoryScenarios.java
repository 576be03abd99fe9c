package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.rollcall.client.ClusterView;
import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.Relay;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The additional scenarios for a framework that keeps its state in memory, and so uses {@code when-empty}. */
abstract class InMemoryScenarios extends FrameworkScenarios {
    /** Nothing listens on this port, so a relay that is redirected to it cuts its clients off. */
    static final int CLOSED_PORT = 1;

    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(30);
    private static final int TRIES = Integer.getInteger("rollcall.tries", 10);

    InMemoryScenarios(Framework framework) {
        super(framework, "when-empty");
    }

    /** Members in the test's own JVM lack the option, so the other tests of removal are the control. */
    @Test
    @Tag("long")
    void b5_withTheExitOption_aFencedMemberExitsWithAFailure() throws Exception {
        List<MemberProcess> members = startProcesses(1, 2);
        awaitOneCluster(members);

        operator.evict(2);
        assertExits(members.remove(1), "has been evicted");
        awaitOneCluster(members);

        operator.resetBootstrap(
                "end the epoch", true, operator.stats().revision().epoch());
        assertExits(members.getFirst(), "epoch has ended");
    }

    private static void assertExits(MemberProcess member, String reason) throws InterruptedException {
        assertThat(member.process().exitCode()).isNotZero();
        assertThat(member.process().lines()).anyMatch(line -> line.contains(reason));
    }

    /**
     * Uses the timeouts of a new namespace in real time, because the clients' backoff is part of the result. The tries
     * run concurrently, each in its own namespace.
     */
    @Test
    @Tag("long")
    void b4_aMemberThatRestartsDuringAnOutage_andReconnectsFirst_neverEndsTheCluster() throws Exception {
        Map<String, Duration> headStarts = new LinkedHashMap<>();
        for (int i = 0; i < TRIES; i++) {
            headStarts.put("others-stay-cut-off-" + i, NODE_TIMEOUT.multipliedBy(2));
            headStarts.put("others-follow-" + i, Duration.ZERO);
        }
        gateway.close();
        gateway = GatewayBuilder.in(dir.resolve("outage"))
                .nodes(headStarts.keySet().stream()
                        .map(name -> NodeRange.parse(name + ":1-3"))
                        .toList())
                .options("--heartbeat-interval=5s", "--node-timeout=" + NODE_TIMEOUT.toSeconds() + "s")
                .options("--bootstrap-policy=when-empty")
                .start();

        List<Executable> tries = new ArrayList<>();
        for (String namespace : headStarts.keySet()) {
            Outage outage = new Outage(namespace, 1 + tries.size() % 3);
            Future<?> run = inBackground(() -> {
                try (outage) {
                    outage.run(headStarts.get(namespace));
                }
                return null;
            });
            tries.add(run::get);
        }
        assertAll(tries);
    }

    /** A cluster of three members, which reach the gateway through relays and each other directly. */
    private final class Outage implements AutoCloseable {
        private final String namespace;
        private final int restartedId;
        private final Relay ofRestarted = closedAfterTest(new Relay(gateway.port()));
        private final Relay ofOthers = closedAfterTest(new Relay(gateway.port()));
        private final List<Framework.Member> members = new ArrayList<>();
        private final ClusterWatch watch;

        Outage(String namespace, int restartedId) throws Exception {
            this.namespace = namespace;
            this.restartedId = restartedId;
            Path credentials = gateway.certs().namespace(namespace).operatorDirectory();
            watch = closedAfterTest(GatewayClient.builder()
                            .settings(settings(credentials)::get)
                            .build())
                    .watch();
            for (int id = 1; id <= 3; id++) {
                members.add(result(start(id)));
            }
            assertOneCluster(members);
            await().until(() -> watch.view().isPresent() && liveNodes().size() == 3);
        }

        /** @param headStart how long the other members stay cut off after the restarted one has registered */
        void run(Duration headStart) throws Exception {
            for (Node node : view().nodes().values()) {
                new Socket(node.host(), node.port()).close(); // Every member accepts a probe, not only the first.
            }
            String data = members.getFirst().data();
            ofRestarted.redirect(CLOSED_PORT);
            ofOthers.redirect(CLOSED_PORT);
            assertEpochLasts(NODE_TIMEOUT.multipliedBy(3));
            await().untilAsserted(() -> assertThat(liveNodes()).isEmpty());

            members.remove(restartedId - 1).close();
            Future<Framework.Member> restarted = start(restartedId);
            ofRestarted.redirect(gateway.port());
            await().untilAsserted(() -> assertThat(liveNodes())
                    .as("the nodes after the restart %s", restarted)
                    .containsExactly(restartedId));
            assertEpochLasts(headStart);
            assertOneCluster(members); // The probes have not disturbed the members.

            ofOthers.redirect(gateway.port());
            members.add(result(restarted));
            for (Framework.Member member : members) {
                assertThat(member.data()).as("the data of %s", namespace).isEqualTo(data);
            }
            assertOneCluster(members);
            await().untilAsserted(() -> assertThat(liveNodes()).hasSize(3));
            assertFirstEpoch();
            for (Framework.Member member : members) {
                member.serve();
            }
        }

        /** Frees the machine for the remaining tries. */
        @Override
        public void close() throws IOException {
            for (Framework.Member member : members) {
                member.close();
            }
        }

        private Future<Framework.Member> start(int id) {
            Map<String, String> settings = Map.of(
                    "credentials",
                            gateway.certs()
                                    .namespace(namespace)
                                    .nodeDirectory(id)
                                    .toString(),
                    "targets", (id == restartedId ? ofRestarted : ofOthers).target());
            return inBackground(() -> closedAfterTest(
                    framework.forManyMembers().start(id, settings, storage(id).resolve(namespace))));
        }

        private void assertEpochLasts(Duration time) {
            await().during(time)
                    .atMost(time.plus(JvmSetup.TIMEOUT))
                    .pollInterval(Duration.ofSeconds(1))
                    .failFast(this::assertFirstEpoch)
                    .untilAsserted(this::assertFirstEpoch);
        }

        private void assertFirstEpoch() {
            assertThat(view().epoch()).as("the epoch of %s", namespace).isEqualTo(1);
        }

        private List<Integer> liveNodes() {
            return view().nodes().values().stream()
                    .filter(Node::isLive)
                    .map(Node::id)
                    .toList();
        }

        private ClusterView view() {
            return watch.view().orElseThrow();
        }
    }
}
