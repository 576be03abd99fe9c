package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.server.app.command.GrpcWarningGateway;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

/** Tests that a gateway process with {@code log-format: json} writes only JSON to standard error. */
@Tag("e2e")
class JsonLogIT {
    private static final ObjectReader ENTRY = new ObjectMapper()
            .readerFor(new TypeReference<Map<String, String>>() {})
            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    @TempDir
    private Path dir;

    /** Returns a JVM whose standard error goes to a file, so that the process's lines are only its standard output. */
    private GatewayJvm jvm() {
        return new GatewayJvm()
                .wrappedIn(List.of(
                        "sh",
                        "-c",
                        "exec \"$@\" 2>\"$0\"",
                        dir.resolve("stderr").toString()));
    }

    private void awaitLogged(String text) {
        await(text).until(() -> Files.readString(dir.resolve("stderr")).contains(text));
    }

    private List<Map<String, String>> entries() throws IOException {
        List<Map<String, String>> entries = new ArrayList<>();
        for (String line : Files.readAllLines(dir.resolve("stderr"))) {
            entries.add(ENTRY.readValue(line));
        }
        assertThat(entries).allSatisfy(entry -> assertThat(entry).containsKeys("time", "level", "logger", "message"));
        return entries;
    }

    @Test
    void everyLineIsJson_andEntriesHaveTheirFields() throws Exception {
        TenantFiles files = new TenantFiles(dir);
        Files.setPosixFilePermissions(files.key, PosixFilePermissions.fromString("rw-r--r--"));
        GatewayBuilder builder = files.gateway(dir).options("--log-format=json", "--log-level=debug");
        try (GatewayProcess gateway = builder.startProcess(jvm().main(GrpcWarningGateway.class));
                MemberChannel node = NodeCalls.node(gateway, 1)) {
            NodeCalls.register(node, 1, 1);
            TenantFiles.write(files.betaBundle, "not a certificate");
            TenantFiles.write(files.bundle, files.original(files.betaBundle));
            gateway.sendSighup();
            awaitLogged("Disconnecting alpha/node/1");
            assertThatThrownBy(() -> NodeCalls.heartbeat(node, 1, 1)).isInstanceOf(StatusRuntimeException.class);
            try (MemberChannel again = NodeCalls.node(gateway, 1)) {
                assertThatThrownBy(() -> NodeCalls.listed(again)).isInstanceOf(StatusRuntimeException.class);
            }
            awaitLogged("TLS handshake failed");
            awaitLogged("trust_policy");
            gateway.shutDown();

            assertThat(gateway.log()).allMatch(line -> line.matches("(Console sign-in|Gateway ready): .*"));
        }

        Map<String, String> refusedNode = Map.of("namespace", "alpha", "node", "1", "reason", "certificate_untrusted");
        assertLogged("is accessible to other users", Map.of("level", "WARN"));
        assertLogged("a warning", Map.of("logger", GrpcWarningGateway.LOGGER));
        assertLogged("Disconnecting", refusedNode);
        assertLogged("TLS handshake failed", refusedNode);
        assertLogged("Action needed", Map.of("namespace", "beta", "alarm", "trust_policy"));
    }

    private void assertLogged(String message, Map<String, String> fields) throws IOException {
        assertThat(entries())
                .filteredOn(entry -> entry.get("message").contains(message))
                .as(message)
                .anySatisfy(entry -> assertThat(entry).containsAllEntriesOf(fields));
    }

    @Test
    void aFailedStart_isLoggedAsJson() throws Exception {
        TenantFiles files = new TenantFiles(dir);
        TenantFiles.write(files.key, "not a key");

        try (ChildProcess gateway =
                jvm().run(files.gateway(dir).options("--log-format=json").arguments())) {
            assertThat(gateway.exitCode()).isEqualTo(1);
            assertThat(gateway.lines()).isEmpty();
        }

        assertLogged("The gateway cannot start: ", Map.of("level", "ERROR"));
        assertLogged(files.key.toString(), Map.of("level", "ERROR"));
    }

    @ParameterizedTest(name = "in the file: {0}")
    @ValueSource(booleans = {false, true})
    void anInvalidConfiguration_isLoggedAsJson(boolean isInFile) throws Exception {
        Path file = Files.writeString(dir.resolve("gateway.yaml"), isInFile ? "log-format: json\n" : "{");
        try (ChildProcess gateway =
                jvm().run(List.of("--config=" + file, isInFile ? "--port=x" : "--log-format=json"))) {
            assertThat(gateway.exitCode()).isEqualTo(2);
        }

        assertLogged(isInFile ? "port: 'x'" : "invalid YAML", Map.of("level", "ERROR"));
    }

    @Test
    void theTextFormat_doesNotLoadTheJsonEncoder() throws Exception {
        Path classes = dir.resolve("classes.log");
        List<String> options = GatewayJvm.shippedOptions();
        options.add("-Xlog:class+load:file=" + classes);

        try (GatewayProcess gateway = GatewayBuilder.in(dir).startProcess(new GatewayJvm().options(options))) {
            gateway.shutDown();
        }

        assertThat(Files.readString(classes)).contains("LogFormat").doesNotContain("net.logstash");
    }
}
