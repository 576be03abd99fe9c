package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionState;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.testing.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the README's program. {@link ReadmeClusterIT} runs its commands. */
@Tag("e2e")
class ReadmeIT {
    private static final String CLASS_PATH = Checkout.path("gateway-client/cli/target/lib") + "/*";

    private static ChildProcess example(String name, Map<String, String> environment, String... arguments) {
        String source = Checkout.path("gateway-client/examples/" + name).toString();
        return ChildProcess.java(List.of(), CLASS_PATH, source, List.of(arguments), environment);
    }

    @Test
    void theExampleWithArguments_formsACluster(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir);
                ChildProcess node = example(
                        "Join.java",
                        Map.of("ROLLCALL_TARGET", gateway.target()),
                        gateway.certs().namespace("alpha").nodeDirectory(1).toString(),
                        "5001")) {
            node.awaitLine("bootstrapping the cluster in epoch 1");
            node.awaitLine("node 1 is ready");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, Node 2 is waiting for", "false, Connection refused"})
    void theSampleProgram_logsWhyItWaits_andStopsWithoutAStackTrace(boolean isReachable, String log, @TempDir Path dir)
            throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir);
                GatewayClient first = GatewayClient.builder()
                        .target(gateway.target())
                        .credentials(NodeCredentials.fromDirectory(
                                gateway.certs().namespace("alpha").nodeDirectory(1)))
                        .build()) {
            first.join(NodeDescription.of("10.0.0.8", 5000)).awaitStart(JvmSetup.TIMEOUT);
            Map<String, String> environment = Map.of(
                    "ROLLCALL_TARGET",
                    isReachable ? gateway.target() : "localhost:" + TestPorts.reserve(),
                    "ROLLCALL_CREDENTIALS",
                    gateway.certs().namespace("alpha").nodeDirectory(2).toString());

            try (ChildProcess second = example("JoinCluster.java", environment)) {
                second.awaitText(log);
                second.terminate();
                assertThat(second.lines()).noneMatch(line -> line.startsWith("\tat "));
            }
        }
    }

    @Test
    void b4_theSampleProgram_bootstrapsOnlyOnce_evenIfTheFirstNodeStops(@TempDir Path dir) throws Exception {
        try (EnrollingGateway gateway = EnrollingGateway.start(GatewayBuilder.in(dir))) {
            String token = gateway.token(gateway.newNamespace(), 2).format();
            try (ChildProcess first = example(
                    "JoinCluster.java", Map.of("ROLLCALL_JOIN_TOKEN", token, "ROLLCALL_CREDENTIALS", dir + "/first"))) {
                first.awaitLine("bootstrap the cluster");
                first.awaitLine("node 1 is ready");
                assertThat(first.terminate()).isNotEqualTo(1);
            }

            try (GatewayClient client =
                    GatewayClient.builder().enroll(token, dir.resolve("second")).build()) {
                assertThat(client.nodes().nodes()).isEmpty();
                ClusterMember second = client.join(NodeDescription.of("10.0.0.8", 5000));
                await().until(() -> second.state() == SessionState.REGISTERED
                        && second.view().flatMap(view -> view.find(2)).isPresent());
                assertThatThrownBy(() -> second.awaitStart(Duration.ZERO)).hasMessageContaining("a ready member");
            }
        }
    }
}
