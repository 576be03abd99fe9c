package io.rollcall.server.api.registry;

import static io.rollcall.server.api.registry.ServedNamespace.ALPHA;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Machine;
import io.rollcall.server.registry.Ownership;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.RemoveNodeResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests failure reports that arrive after a restart of the gateway, when the replacement is already ready (H4). */
class RelaunchesTest {

    @ParameterizedTest
    @CsvSource({
        "'restart replacement report', true",
        "'replacement restart report', false",
        "'replacement report', false"
    })
    void h4_aLateFailureReport_findsOnlyASuccessorThatRegisteredAfterTheOutage(String steps, boolean hasSuccessor)
            throws IOException {
        try (ServedNamespace alpha = new ServedNamespace()) {
            alpha.registry.describeMachines((_, _) -> new Machine(true, true, Optional.empty()));
            register(alpha, 1);
            for (String step : steps.split(" ", -1)) {
                alpha.clock.advance(Duration.ofSeconds(2));
                alpha.ticker.advance(Duration.ofSeconds(2));
                switch (step) {
                    case "restart" ->
                        alpha.leases.promoted(ALPHA, alpha.namespace().state(), Ownership.PERMANENT);
                    case "replacement" -> register(alpha, 2);
                    default -> reportFailure(alpha);
                }
            }

            assertThat(alpha.namespace()
                            .state()
                            .node(NodeId.of(1))
                            .orElseThrow()
                            .hasSuccessor())
                    .isEqualTo(hasSuccessor);
        }
    }

    private static void register(ServedNamespace alpha, int node) {
        alpha.registerNode(
                ServedNamespace.node(node),
                RegisterNodeRequest.newBuilder()
                        .setNodeId(node)
                        .setIncarnation(node)
                        .setIpAddress("10.0.0." + node)
                        .setPort(5000)
                        .build());
    }

    private static void reportFailure(ServedNamespace alpha) {
        RemoveNodeRequest request = RemoveNodeRequest.newBuilder()
                .setNodeId(1)
                .setIncarnation(1)
                .setFailure("ValueError")
                .build();
        alpha.invoke(
                ServedNamespace.node(1),
                (StreamObserver<RemoveNodeResponse> reply) -> alpha.departures.removeNode(request, reply));
    }
}
