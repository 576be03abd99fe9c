package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.v1.RegisterNodeResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests guarantee B1 over mutual TLS: when 200 nodes register concurrently, exactly one becomes the bootstrap node,
 * which is the node that is allowed to create the cluster.
 *
 * <p>The race is repeated for several rounds. The first round starts with an empty namespace. Before each later round,
 * an operator resets the namespace's bootstrap state while the nodes of the previous round are still registered. With
 * {@code -Drollcall.all=true}, the race runs in five namespaces instead of one.
 */
@Tag("etcd")
@Tag("e2e")
class BootstrapRaceIT {
    private static final int NODES = 200;
    private static final int NAMESPACES = Boolean.getBoolean("rollcall.all") ? 5 : 1;
    private static final int ROUNDS_PER_NAMESPACE = 10;
    private static final int ROUNDS_WITH_LOST_REPLIES = 10;

    @TempDir
    private static Path dir;

    private static InProcessGateway gateway;

    @BeforeAll
    static void start() throws Exception {
        List<NodeRange> namespaces = new ArrayList<>(List.of(NodeRange.parse("lost:1-1")));
        for (int number = 1; number <= NAMESPACES; number++) {
            namespaces.add(NodeRange.parse("race-" + number + ":1-1"));
        }
        gateway = GatewayBuilder.in(dir)
                .nodes(namespaces)
                .options(GatewayBuilder.NO_RATE_LIMITS)
                .start();
    }

    @AfterAll
    static void stop() {
        if (gateway != null) {
            gateway.close();
        }
    }

    @Test
    void b1_of200ConcurrentRegistrations_exactlyOneGetsTheBootstrapGrant_inEveryRound() throws Exception {
        for (int number = 1; number <= NAMESPACES; number++) {
            try (RacingNodes racers = racers("race-" + number)) {
                for (int round = 1; round <= ROUNDS_PER_NAMESPACE; round++) {
                    nextEpoch(racers, round);
                    List<RegisterNodeResponse> replies = racers.registerConcurrently(round);
                    assertThat(bootstrapNodes(replies, round)).containsExactly(racers.leader());
                }
            }
        }
    }

    @Test
    @Tag("long")
    void b1_whenRepliesAreLost_retriesReturnTheGrantToTheSameNode() throws Exception {
        try (RacingNodes racers = racers("lost")) {
            for (int round = 1; round <= ROUNDS_WITH_LOST_REPLIES; round++) {
                nextEpoch(racers, round);
                List<RegisterNodeResponse> lost = new CopyOnWriteArrayList<>();
                List<RegisterNodeResponse> replies = racers.registerWithLostReplies(round, lost);
                int bootstrapNode = racers.leader();
                assertThat(bootstrapNodes(replies, round)).containsExactly(bootstrapNode);
                assertThat(lost).hasSize(NODES / 2);
                assertThat(bootstrapNodes(lost, round)).isSubsetOf(bootstrapNode);
                assertThat(bootstrapNodes(racers.registerConcurrently(round), round))
                        .containsExactly(bootstrapNode);
            }
        }
    }

    private static RacingNodes racers(String namespace) throws Exception {
        return new RacingNodes(gateway, gateway.certs().namespace(namespace), NODES);
    }

    private static void nextEpoch(RacingNodes racers, int round) {
        if (round > 1) {
            racers.reset();
        }
    }

    private static List<Integer> bootstrapNodes(List<RegisterNodeResponse> replies, int epoch) {
        assertThat(replies).allSatisfy(reply -> assertThat(reply.getEpoch()).isEqualTo(epoch));
        return replies.stream()
                .filter(RegisterNodeResponse::getIsBootstrap)
                .map(RegisterNodeResponse::getNodeId)
                .toList();
    }
}
