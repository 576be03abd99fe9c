package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionState;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the commands and the sample program in README.md work as shown. */
@Tag("e2e")
class ReadmeIT {
    private static final Path README = Checkout.path("README.md");
    private static final Pattern SNIPPET = Pattern.compile("```java\n(.*?public class (\\w+).*?)```", Pattern.DOTALL);

    @Test
    @Tag("long")
    void demoCommands_printTheDocumentedOutput(@TempDir Path dir) throws Exception {
        try (Transcript transcript = new Transcript(dir)) {
            assertThat(transcript.run("README.md")).isEqualTo(1);
        }
    }

    @Test
    void b4_theSampleProgram_bootstrapsOnlyOnce_evenIfTheFirstNodeStops(@TempDir Path dir) throws Exception {
        Matcher snippet = SNIPPET.matcher(Files.readString(README));
        assertThat(snippet.find()).as("a Java class in README.md").isTrue();
        Path source = Files.writeString(dir.resolve(snippet.group(2) + ".java"), snippet.group(1));
        String classPath = Checkout.path("gateway-client/examples/demo/target/lib") + "/*";
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        dir.toString(),
                        source.toString());
        assertThat(exitCode).as("compiler exit code").isZero();

        try (EnrollingGateway gateway = EnrollingGateway.start(GatewayBuilder.in(dir))) {
            String token = gateway.token(gateway.newNamespace(), 2).format();
            try (ChildProcess first = ChildProcess.java(
                    List.of(),
                    dir + ":" + classPath,
                    snippet.group(2),
                    List.of(),
                    Map.of("ROLLCALL_JOIN_TOKEN", token, "ROLLCALL_CREDENTIALS", dir + "/first"))) {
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
