package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.api.watch.TestWatchClient;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests watches after a data directory is rolled back to an earlier volume snapshot (W1). The registry ID stays the
 * same, and new changes reuse the revision numbers of the discarded changes. A watcher that received discarded changes
 * must be told to resync, instead of silently resuming in the new history.
 */
@Timeout(300)
@Tag("e2e")
class RollbackIT {
    @TempDir
    private Path dir;

    private long incarnation;

    private static MemberChannel node(InProcessGateway gateway, int node) throws Exception {
        DevCredentials credentials = gateway.certs().namespace("alpha").node(node);
        return new MemberChannel(gateway, credentials.credential(), credentials.token());
    }

    private long register(InProcessGateway gateway, int node, int times) throws Exception {
        try (MemberChannel channel = node(gateway, node)) {
            RegisterNodeResponse reply = RegisterNodeResponse.getDefaultInstance();
            for (int i = 0; i < times; i++) {
                reply = GatewayServiceGrpc.newBlockingStub(channel.channel())
                        .registerNode(RegisterNodeRequest.newBuilder()
                                .setNodeId(node)
                                .setIpAddress(NodeCalls.address(node))
                                .setPort(5000)
                                .setIncarnation(++incarnation)
                                .build());
            }
            return reply.getRevision();
        }
    }

    private static void catchUp(InProcessGateway gateway, Replay replay, long revision) throws Exception {
        try (MemberChannel channel = node(gateway, 1)) {
            TestWatchClient follower = new TestWatchClient(channel.channel(), replay, Integer.MAX_VALUE);
            await().until(() -> replay.revision() >= revision);
            follower.cancel();
        }
    }

    private static GetNodesResponse getNodesIfChanged(InProcessGateway gateway, GetNodesResponse known)
            throws Exception {
        try (MemberChannel channel = node(gateway, 1)) {
            return GatewayServiceGrpc.newBlockingStub(channel.channel())
                    .getNodes(GetNodesRequest.newBuilder()
                            .setKnownRevision(known.getRevision())
                            .setKnownRegistryId(known.getRegistryId())
                            .setKnownBranch(known.getBranch())
                            .build());
        }
    }

    private static boolean hasAlarm(InProcessGateway gateway) {
        return gateway.log().stream()
                .anyMatch(line -> line.contains("alpha:")
                        && line.contains("which is not in this registry's history")
                        && line.contains("restore the store only from backups made by 'rollcall-gateway backup FILE'"));
    }

    @Test
    void w1_aRollback_isDetectedEvenAfterRevisionsCatchUp_butARestartCausesNoResync() throws Exception {
        Replay replayAfterSnapshot = new Replay();
        Replay replayAtSnapshot = new Replay();
        GetNodesResponse known;
        long snapshotRevision;
        try (InProcessGateway gateway = InProcessGateway.start(dir, GatewayBuilder.NO_RATE_LIMITS)) {
            snapshotRevision = register(gateway, 1, 5);
            catchUp(gateway, replayAfterSnapshot, snapshotRevision);
            catchUp(gateway, replayAtSnapshot, snapshotRevision);
            // Leave the latest commits in SQLite's write-ahead log, as they would be in a disk snapshot of a running
            // gateway.
            Crashes.simulate(gateway);
        }
        Crashes.copyStore(dir.resolve("data"), dir.resolve("snapshot"));
        long endRevision;
        try (InProcessGateway gateway = InProcessGateway.start(dir, GatewayBuilder.NO_RATE_LIMITS)) {
            endRevision = register(gateway, 2, 5);
            catchUp(gateway, replayAfterSnapshot, endRevision);
            assertThat(replayAfterSnapshot.resyncs())
                    .as("resyncs after a normal restart")
                    .isZero();
            known = getNodesIfChanged(gateway, GetNodesResponse.getDefaultInstance());
            assertThat(known.getRevision()).isEqualTo(endRevision);
            assertThat(hasAlarm(gateway)).isFalse();
            gateway.shutDown();
        }
        Crashes.copyStore(dir.resolve("snapshot"), dir.resolve("data"));
        try (InProcessGateway gateway = InProcessGateway.start(dir, GatewayBuilder.NO_RATE_LIMITS)) {
            while (register(gateway, 3, 1) < endRevision) {
                assertThat(hasAlarm(gateway)).isFalse();
            }
            GetNodesResponse now = getNodesIfChanged(gateway, known);
            assertThat(now.getRegistryId()).isEqualTo(known.getRegistryId());
            assertThat(now.getUnchanged()).isFalse();
            await().until(() -> hasAlarm(gateway));
            long newRevision = register(gateway, 3, 4);
            catchUp(gateway, replayAtSnapshot, newRevision);
            assertThat(replayAtSnapshot.resyncs())
                    .as("a watcher that stopped at the snapshot needs no resync")
                    .isZero();
            catchUp(gateway, replayAfterSnapshot, newRevision);
            assertThat(replayAfterSnapshot.resyncs()).isEqualTo(1);
            assertThat(replayAfterSnapshot.view()).isEqualTo(replayAtSnapshot.view());
        }
    }
}
