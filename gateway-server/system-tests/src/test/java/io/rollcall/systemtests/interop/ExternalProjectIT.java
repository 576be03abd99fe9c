package io.rollcall.systemtests.interop;

import static io.rollcall.systemtests.harness.ExternalMaven.find;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.ExternalMaven;
import io.rollcall.systemtests.harness.GatewayBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that a user can build and run a Maven project by following the documentation. The install command and the
 * dependency coordinates come from docs/guides/clients.md, and the sample program comes from README.md.
 */
@Tag("long")
class ExternalProjectIT {
    private static final Path ROOT = Checkout.path("");
    private static final Pattern COORDINATES =
            Pattern.compile("```xml\n(<dependencyManagement>.*?</dependencies>)\n```", Pattern.DOTALL);
    private static final Pattern PROGRAM = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final String MAIN_CLASS = "JoinCluster";

    @TempDir
    private Path dir;

    private String guide;
    private ExternalMaven maven;

    @BeforeEach
    void copyLocalRepository() throws Exception {
        guide = Files.readString(ROOT.resolve("docs/guides/clients.md"));
        maven = new ExternalMaven(dir);
    }

    @Test
    void aProjectBuiltFromTheDocumentation_registersAndDeregisters() throws Exception {
        maven.install(guide);

        buildAndRunProject("");
    }

    @Test
    void aProjectBuiltAgainstTheReleasedRepository_registersAndDeregisters() throws Exception {
        Path released = Distribution.released("maven");
        buildAndRunProject(ExternalMaven.releasedRepository());

        String client = released.resolve(
                        "io/rollcall/rollcall-client/%1$s/rollcall-client-%1$s".formatted(Distribution.VERSION))
                .toString();
        try (ZipFile sources = new ZipFile(client + "-sources.jar");
                ZipFile javadoc = new ZipFile(client + "-javadoc.jar")) {
            assertThat(sources.getEntry("io/rollcall/client/GatewayClient.java"))
                    .isNotNull();
            assertThat(javadoc.getEntry("io/rollcall/client/GatewayClient.html"))
                    .isNotNull();
        }
    }

    /** Builds the README's program with the given additional POM elements, and runs it against a gateway. */
    private void buildAndRunProject(String pomElements) throws Exception {
        String readme = Files.readString(ROOT.resolve("README.md"));
        Path project = Files.createDirectories(dir.resolve("project/src/main/java"));
        String program = find(PROGRAM, readme).group(1);
        Files.writeString(project.resolve(MAIN_CLASS + ".java"), program);
        String classPath =
                maven.build(dir.resolve("project"), find(COORDINATES, guide).group(1) + pomElements);

        try (EnrollingGateway gateway = EnrollingGateway.start(GatewayBuilder.in(dir.resolve("gateway")))) {
            runProgram(gateway, classPath);
        }
    }

    private void runProgram(EnrollingGateway gateway, String classPath) throws Exception {
        String token = gateway.token(gateway.newNamespace(), 2).format();
        Path watcher = dir.resolve("watcher");
        GatewayClient.builder().enroll(token, watcher).nodeId(2).build().close();
        Map<String, String> environment = Map.of("ROLLCALL_JOIN_TOKEN", token, "ROLLCALL_CREDENTIALS", dir + "/node");
        try (ChildProcess watch = gateway.gateway().commandLine(watcher, "node", "watch", "--json")) {
            watch.awaitLine("{\"event\":\"view\"");
            try (ChildProcess node = ChildProcess.java(List.of(), classPath, MAIN_CLASS, List.of(), environment)) {
                node.awaitLine("node 1 is ready");
                watch.awaitText("{\"identity\":\"node/1\",\"node_id\":1,\"state\":\"ready\"");
                node.terminate();
            }
            await().untilAsserted(
                            () -> assertThat(watch.lines()).last().asString().endsWith("\"nodes\":[]}"));
        }
    }
}
