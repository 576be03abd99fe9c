package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.rollcall.client.ClusterView;
import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.api.watch.TestWatchClient;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.UpdateLeaderRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests watches against the real gateway over TLS. */
@Tag("etcd")
@Timeout(300)
@Tag("e2e")
class WatchIT {
    private static final int RECONNECTS = 100;
    private static final int NODES = 4;
    private static final int MAX_LAG = RegistryStore.RETAINED_ENTRIES / 2;

    @TempDir
    private Path dir;

    /**
     * Generates changes in the namespace "alpha" until {@code stop} is set. In each step, a random node either leaves,
     * or registers and reports itself as leader. Waits while a watcher is far behind, because a watcher that falls out
     * of the gateway's history gets a snapshot instead of the changes.
     */
    private static CompletableFuture<Void> churn(InProcessGateway gateway, AtomicBoolean stop, List<Replay> watchers) {
        return CompletableFuture.runAsync(() -> {
            try (MemberChannel one = NodeCalls.node(gateway, 1);
                    MemberChannel two = NodeCalls.node(gateway, 2);
                    MemberChannel three = NodeCalls.node(gateway, 3);
                    MemberChannel four = NodeCalls.node(gateway, 4)) {
                MemberChannel[] channels = {one, two, three, four};
                Random random = new Random(7);
                for (long step = 1; !stop.get(); step++) {
                    int node = 1 + random.nextInt(NODES);
                    long revision = act(channels[node - 1].channel(), node, step, random.nextInt(4));
                    Callable<Boolean> mayContinue = () -> stop.get()
                            || watchers.stream().allMatch(watcher -> revision - watcher.revision() < MAX_LAG);
                    if (!mayContinue.call()) {
                        await("the watchers to catch up").until(mayContinue);
                    }
                }
            } catch (Exception e) {
                throw new AssertionError("a call of the churning nodes failed", e);
            }
        });
    }

    /** Returns the revision after the action. */
    private static long act(Channel channel, int node, long step, int action) {
        GatewayServiceBlockingStub stub = GatewayServiceGrpc.newBlockingStub(channel);
        if (action == 0) {
            return stub.removeNode(
                            RemoveNodeRequest.newBuilder().setNodeId(node).build())
                    .getRevision();
        } else {
            stub.registerNode(RegisterNodeRequest.newBuilder()
                    .setNodeId(node)
                    .setIpAddress(NodeCalls.address(node))
                    .setPort(5000)
                    .setIncarnation(step)
                    .build());
            return stub.updateLeader(UpdateLeaderRequest.newBuilder()
                            .setLeaderId(node)
                            .setIncarnation(step)
                            .setTerm(step)
                            .build())
                    .getRevision();
        }
    }

    private static MemberChannel operator(InProcessGateway gateway, String namespace) throws Exception {
        DevCredentials credentials = gateway.certs().namespace(namespace).operator();
        return new MemberChannel(gateway, credentials.credential(), credentials.token());
    }

    @Test
    void w1_aWatcherThatReconnects100Times_appliesTheSameChangesAsAnUninterruptedOne() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, GatewayBuilder.NO_RATE_LIMITS);
                MemberChannel admin = operator(gateway, "alpha");
                MemberChannel betaAdmin = operator(gateway, "beta");
                GatewayClient client = GatewayClient.builder()
                        .target(gateway.target())
                        .credentials(NodeCredentials.fromDirectory(
                                gateway.certs().namespace("alpha").nodeDirectory(5)))
                        .deadline(JvmSetup.TIMEOUT)
                        .build();
                ClusterWatch watch = client.watch()) {
            Replay uninterrupted = new Replay();
            Replay interrupted = new Replay();
            Replay beta = new Replay();
            TestWatchClient steadyWatcher =
                    new TestWatchClient(admin.channel(), uninterrupted, 1).awaitInitialMessages();
            steadyWatcher.resumeReading();
            new TestWatchClient(admin.channel(), interrupted, 1)
                    .awaitInitialMessages()
                    .cancel();
            TestWatchClient betaWatcher = new TestWatchClient(betaAdmin.channel(), beta, 1).awaitInitialMessages();
            betaWatcher.resumeReading();

            AtomicBoolean stop = new AtomicBoolean();
            CompletableFuture<Void> churn = churn(gateway, stop, List.of(interrupted, uninterrupted));
            Random random = new Random(8);
            try {
                for (int reconnect = 1; reconnect <= RECONNECTS; reconnect++) {
                    new TestWatchClient(admin.channel(), interrupted, 1 + random.nextInt(5))
                            .awaitInitialMessages()
                            .cancel();
                }
            } finally {
                stop.set(true);
                churn.join();
            }
            long revision = client.stats().revision().number();
            TestWatchClient last = new TestWatchClient(admin.channel(), interrupted, Integer.MAX_VALUE);
            await().until(() -> interrupted.revision() == revision && uninterrupted.revision() == revision);
            assertThat(interrupted.applied().equals(uninterrupted.applied()))
                    .as("each change was applied exactly once")
                    .isTrue();
            assertThat(interrupted.applied()).hasSize((int) revision);
            assertThat(interrupted.view()).isEqualTo(uninterrupted.view());
            System.out.printf("W1 over TLS: %d changes across %d reconnects%n", revision, RECONNECTS);

            await().until(() -> watch.view()
                            .map(ClusterView::revision)
                            .map(position -> position.number())
                            .orElse(-1L)
                    == revision);
            assertThat(watch.view().orElseThrow().nodes().keySet())
                    .containsAll(client.nodes().nodes().stream()
                            .map(io.rollcall.client.Node::id)
                            .toList());
            assertThat(beta.revision())
                    .as("I1: beta's watcher received none of alpha's changes")
                    .isZero();
            last.cancel();
            steadyWatcher.cancel();
            betaWatcher.cancel();
        }
    }

    @Test
    void onShutdown_watchersAreNotified_andTheGatewayDoesNotWaitForThem() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, GatewayBuilder.NO_RATE_LIMITS);
                MemberChannel admin = operator(gateway, "alpha")) {
            TestWatchClient follower = new TestWatchClient(admin.channel(), new Replay(), 1).awaitInitialMessages();
            gateway.shutDown();
            assertThat(LongLivedClient.reason(follower.awaitClose())).isEqualTo("UNAVAILABLE SHUTTING_DOWN");
        }
    }
}
