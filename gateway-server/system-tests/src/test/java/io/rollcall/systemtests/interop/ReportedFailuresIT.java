package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.internal.session.HealthCalls;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.systemtests.harness.DiscoveryNode;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.JvmSetup;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests the failures that the Java client reports without ending its process. EndingsIT tests the others. */
@Tag("e2e")
class ReportedFailuresIT {
    private static final NodeDescription NODE = NodeDescription.of("10.0.0.1", 5000);
    private static final IOException CAUSE = new IOException("the password is swordfish");

    @RegisterExtension
    static final GatewayExtension GATEWAY = GatewayExtension.with("--bootstrap-policy=when-empty");

    private final DevNamespace namespace = GATEWAY.newNamespace(2);
    private final GatewayClient first = client(1);
    private final GatewayClient second = client(2);

    @AfterEach
    void closeClients() {
        first.close();
        second.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"join", "register", "legacy"})
    void h2_aClientThatFails_reportsOnlyTheExceptionsType(String api) throws Exception {
        switch (api) {
            case "join" -> first.join(NODE).start(_ -> {});
            case "register" -> first.register(NODE);
            default -> new DiscoveryNode(first).joinCluster(NODE);
        }

        first.fail(CAUSE);

        assertThat(describeCluster()).isEqualTo("down java.io.IOException");
    }

    @Test
    void h2_anUpdateJustBeforeAFailure_isNotLost() throws Exception {
        ClusterMember member = first.join(NODE);
        member.start(_ -> {});
        for (int step = 1; step <= 100; step++) {
            member.update(NODE.metadata(Map.of("step", Integer.toString(step))));
        }

        member.fail(CAUSE);

        try (ClusterWatch watch = second.watch()) {
            assertThat(watch.awaitView(_ -> true, JvmSetup.TIMEOUT)
                            .allNodes()
                            .get(1)
                            .metadata())
                    .containsEntry("step", "100");
        }
    }

    @Test
    void h2_b3_aFailedStart_isReported_andReleasesTheGrant() throws Exception {
        assertThatThrownBy(() -> first.join(NODE).start(_ -> {
                    throw CAUSE;
                }))
                .isSameAs(CAUSE);

        assertThat(describeCluster()).isEqualTo("down java.io.IOException");
        assertThat(second.join(NODE).awaitStart().bootstrap()).isTrue();
    }

    @Test
    void h2_anInterruptedStart_isAnOrderlyStop() {
        assertThatThrownBy(() -> first.join(NODE).start(_ -> {
                    throw new InterruptedException();
                }))
                .isInstanceOf(InterruptedException.class);

        assertThat(describeCluster()).isEqualTo("empty ");
    }

    @Test
    void h2_b10_aFailedMember_doesNotDelayTheNextRun_butStaysAFault() throws Exception {
        ClusterMember failing = first.join(NODE.run("seed-1"));
        failing.start(_ -> {});
        ClusterMember next = second.join(NodeDescription.of("10.0.0.2", 5000).run("seed-2"));
        failing.fail(CAUSE);

        ClusterStart start = next.awaitStart();
        next.reportReady(start);

        assertThat(start.bootstrap()).isTrue();
        assertThat(describeCluster()).isEqualTo("degraded java.io.IOException");
    }

    /** Returns the health, and the message of the first node that is not ready. */
    private String describeCluster() {
        JsonNode cluster = new ObjectMapper().valueToTree(HealthCalls.summary(second));
        return cluster.get("health").asString() + " "
                + cluster.at("/not_ready/0/message").asString();
    }

    private GatewayClient client(int id) {
        return GatewayClient.builder()
                .target(GATEWAY.gateway().target())
                .credentials(NodeCredentials.fromDirectory(namespace.nodeDirectory(id)))
                .build();
    }
}
