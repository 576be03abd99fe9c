package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.systemtests.harness.TestNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Cuts hosts of torchrun jobs off from both the gateway and their peers, with the default timeouts. */
@Tag("long")
@Tag("alone")
class TorchrunPartitionIT {
    @TempDir
    private Path dir;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private SideBySide scenarios;
    private TestNetwork network;
    private EnrollingGateway gateway;
    private Path python;

    @BeforeEach
    void start() throws Exception {
        TorchrunJob.requireTorch();
        network = closedAfterTest(new TestNetwork());
        python = PythonClient.install(dir);
        gateway = closedAfterTest(EnrollingGateway.start(GatewayBuilder.in(dir).options("--host=0.0.0.0")));
        scenarios = closedAfterTest(new SideBySide());
    }

    @AfterEach
    void stop() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    @TestFactory
    List<DynamicTest> ifNoNewRoundCanForm_theWorkersOutlastAnExpiry() throws Exception {
        return List.of(
                outlasts("rank-0", "2", List.of(1)),
                outlasts("rank-1", "2", List.of(2)),
                outlasts("both-ranks", "2", List.of(1, 2)),
                outlasts("elastic-at-minimum", "2:3", List.of(2)));
    }

    private DynamicTest outlasts(String name, String nnodes, List<Integer> ids) throws Exception {
        Hosts hosts = new Hosts(name, nnodes);
        return scenarios.start(name, () -> hosts.outlastCut(ids));
    }

    @TestFactory
    List<DynamicTest> ifANewRoundCanForm_theJobContinuesWithoutTheHost() throws Exception {
        return List.of(
                scenarios.start("spare", new Hosts("spare", "2")::useSpare),
                scenarios.start("late replacement", new Hosts("late", "2")::useLateReplacement),
                scenarios.start("elastic above its minimum", new Hosts("elastic", "1:2")::shrinkAndGrow));
    }

    private <T extends AutoCloseable> T closedAfterTest(T resource) {
        resources.push(resource);
        return resource;
    }

    /** The hosts of one job. Node 1 is rank 0, node 2 is rank 1, and node 3 can replace either. */
    private final class Hosts {
        private final ManagedNamespace namespace;
        private final TorchrunJob job;
        private final Map<Integer, TestNetwork.Host> hosts;

        Hosts(String name, String nnodes) throws Exception {
            hosts = Map.of(1, network.add(), 2, network.add(), 3, network.add());
            namespace = closedAfterTest(new ManagedNamespace(gateway, dir, name, "once"));
            job = closedAfterTest(new TorchrunJob(namespace, nnodes, python));
        }

        void outlastCut(List<Integer> ids) throws Exception {
            train();
            String world = job.latestStep(1).world();

            cutOff(ids, true);
            TimeUnit.SECONDS.sleep(ManagedNamespace.FAULT.toSeconds());
            namespace.awaitExpiry(ids);
            cutOff(ids, false);

            awaitRound(1, 2);
            job.awaitTraining(1, 2);
            assertThat(job.latestStep(1).world())
                    .as("the workers were never restarted")
                    .isEqualTo(world);
        }

        void useSpare() throws Exception {
            train();
            startAgent(3);
            lose(1);
            awaitReplacement(2, 3);
        }

        void useLateReplacement() throws Exception {
            train();
            lose(2);
            TimeUnit.SECONDS.sleep(10); // The probes of the lost host time out in the meantime.
            startAgent(3);
            awaitReplacement(1, 3);
        }

        void shrinkAndGrow() throws Exception {
            train();
            cutOff(List.of(2), true);
            namespace.awaitExpiry(List.of(2));
            awaitRound(1);
            cutOff(List.of(2), false);
            awaitRound(1, 2);
        }

        private void train() throws IOException {
            startAgent(1);
            startAgent(2);
            awaitRound(1, 2);
            assertThat(namespace.leaderId()).contains(1);
        }

        private void startAgent(int id) throws IOException {
            String target = network.balancerAddress() + ":" + namespace.gatewayPort;
            job.startAgent(id, target, hosts.get(id).exec());
            namespace
                    .poll("node " + id + " to register")
                    .until(() -> namespace.observer().nodes().find(id).isPresent());
        }

        private void cutOff(List<Integer> ids, boolean isCut) throws Exception {
            for (int id : ids) {
                hosts.get(id).cutOff(isCut);
            }
        }

        /** Cuts the host off before killing it, so that the peer's connections stay open, as after a power failure. */
        private void lose(int id) throws Exception {
            cutOff(List.of(id), true);
            job.kill(id);
            namespace.awaitExpiry(List.of(id));
        }

        private void awaitReplacement(int survivor, int replacement) throws IOException {
            Stopwatch stopwatch = Stopwatch.createStarted();
            namespace.poll("the second round").until(() -> job.round() > 1);
            System.out.println(namespace.name + ": the next round began " + stopwatch + " after it became possible");
            awaitRound(survivor, replacement);
            assertThat(namespace.leaderId())
                    .as("the agent with the model's state is rank 0")
                    .contains(survivor);
        }

        private void awaitRound(Integer... ids) throws IOException {
            job.awaitTraining(ids);
            namespace.poll("the gateway to show the round").untilAsserted(() -> job.assertGatewayShows(ids));
        }
    }
}
