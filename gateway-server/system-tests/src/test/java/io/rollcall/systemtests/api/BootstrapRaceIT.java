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
 * B1 over mutual TLS: 200 nodes register concurrently, again and again, and each time exactly one is told to bootstrap.
 * The first round in a namespace finds it empty. The other rounds follow a reset, while the sessions of the previous round
 * are still live. With {@code -Drollcall.all=true}, the race runs in five namespaces instead of one.
 *
 * <p>Shown to find: a registry that decides on the caller's thread, a retry that is told to join.
 */
@Tag("etcd")
class BootstrapRaceIT {
    private static final int NODES = 200;
    private static final int NAMESPACES = Boolean.getBoolean("rollcall.all") ? 5 : 1;
    private static final int ROUNDS_EACH = 10;
    private static final int ROUNDS_WITH_LOST_REPLIES = Boolean.getBoolean("rollcall.all") ? 10 : 3;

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
                .options("--handshake-timeout", "2m")
                .start();
    }

    @AfterAll
    static void stop() {
        if (gateway != null) {
            gateway.close();
        }
    }

    @Test
    void b1_of200NodesThatRegisterAtOnce_exactlyOneIsToldToFound_inEveryRound() throws Exception {
        for (int number = 1; number <= NAMESPACES; number++) {
            try (Racers racers = racers("race-" + number)) {
                for (int round = 1; round <= ROUNDS_EACH; round++) {
                    nextEpoch(racers, round);
                    List<RegisterNodeResponse> replies = racers.registerAtOnce(round);
                    assertThat(founders(replies, round)).containsExactly(racers.leader());
                }
            }
        }
    }

    @Test
    void b1_whereRepliesAreLost_theRetriesTellOneNode_theSameOne() throws Exception {
        try (Racers racers = racers("lost")) {
            for (int round = 1; round <= ROUNDS_WITH_LOST_REPLIES; round++) {
                nextEpoch(racers, round);
                List<RegisterNodeResponse> lost = new CopyOnWriteArrayList<>();
                List<RegisterNodeResponse> replies = racers.registerAgainAsRepliesAreLost(round, lost);
                int founder = racers.leader();
                assertThat(founders(replies, round)).containsExactly(founder);
                assertThat(lost).hasSize(NODES / 2);
                assertThat(founders(lost, round)).isSubsetOf(founder);
                assertThat(founders(racers.registerAtOnce(round), round)).containsExactly(founder);
            }
        }
    }

    private static Racers racers(String namespace) throws Exception {
        return new Racers(gateway, gateway.certs().namespace(namespace), NODES);
    }

    private static void nextEpoch(Racers racers, int round) {
        if (round > 1) {
            racers.reset();
        }
    }

    private static List<Integer> founders(List<RegisterNodeResponse> replies, int epoch) {
        assertThat(replies).allSatisfy(reply -> assertThat(reply.getEpoch()).isEqualTo(epoch));
        return replies.stream()
                .filter(RegisterNodeResponse::getIsBootstrap)
                .map(RegisterNodeResponse::getNodeId)
                .toList();
    }
}
