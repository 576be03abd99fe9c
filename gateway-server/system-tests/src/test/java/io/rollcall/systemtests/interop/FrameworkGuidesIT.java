package io.rollcall.systemtests.interop;

import static io.rollcall.systemtests.harness.ExternalMaven.find;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.Revision;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ExternalMaven;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Builds each example in docs/integrations/jvm.md as a separate Maven project, and runs two members. Its section has
 * one block with the dependencies and one with the program. A block with a file name after its language is a resource.
 *
 * <p>Maven may download libraries here, because an example resolves other versions than Rollcall's own build.
 */
@Tag("long")
class FrameworkGuidesIT {
    private static final Path GUIDE = Checkout.path("docs/integrations/jvm.md");
    private static final Pattern DEPENDENCIES = Pattern.compile("(?s)```xml\n(<dependency>.*?)```");
    private static final Pattern PROGRAM = Pattern.compile("(?s)```java\n(.*?public (?:final )?class (\\w+).*?)```");
    private static final Pattern RESOURCE = Pattern.compile("(?s)```\\w+ (\\S+)\n(.*?)```");
    private static final Pattern POLICY = Pattern.compile("--bootstrap-policy (\\S+)");

    private static ExternalMaven maven;

    @TempDir
    private Path dir;

    @BeforeAll
    static void installAdapters(@TempDir Path shared) throws Exception {
        maven = new ExternalMaven(shared);
        maven.install(Files.readString(GUIDE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "jgroups", "hazelcast", "pekko"})
    void theExampleOfAGuide_formsAClusterOfTwoMembers(String framework) throws Exception {
        assertFormsACluster(framework, section(framework));
    }

    @ParameterizedTest
    @CsvSource({"ratis, 3.3.0, 3.2.0", "jgroups, 5.5.9, 5.3.13", "hazelcast, 5.7.0, 5.3.8", "pekko, 1.7.1, 1.0.3"})
    void theOldestSupportedVersion_formsACluster(String framework, String current, String oldest) throws Exception {
        // JGroups 5.3.13 lacks this attribute of its transport.
        String guide = section(framework).replace("enable_suspect_events=\"true\"", "");

        assertFormsACluster(framework, withVersion(guide, current, oldest));
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.0.1", "3.1.3"})
    void anOlderRatis_isRefusedBeforeTheNodeRegisters(String version) throws Exception {
        String guide = withVersion(section("ratis"), "3.3.0", version);
        String classPath = build(guide);

        try (InProcessGateway gateway = InProcessGateway.start(dir.resolve("gateway"));
                GatewayClient operator = GatewayClient.builder()
                        .target(gateway.target())
                        .credentials(NodeCredentials.fromDirectory(
                                gateway.certs().namespace("alpha").operatorDirectory()))
                        .build()) {
            Revision before = operator.nodes().revision();
            try (ChildProcess member =
                    start(gateway, 1, classPath, find(PROGRAM, guide).group(2))) {
                assertThat(member.exitCode()).isNotZero();
                assertThat(member.lines()).anyMatch(line -> line.contains("requires Ratis 3.2 or later"));
            }
            assertThat(operator.nodes().revision()).isEqualTo(before);
        }
    }

    private static String withVersion(String guide, String current, String other) {
        assertThat(guide).contains("<version>" + current);
        return guide.replace("<version>" + current, "<version>" + other);
    }

    /** Builds the guide's example, and returns its class path. */
    private String build(String guide) throws Exception {
        MatchResult program = find(PROGRAM, guide);
        write("src/main/java/" + program.group(2) + ".java", program.group(1));
        for (MatchResult resource : RESOURCE.matcher(guide).results().toList()) {
            write("src/main/resources/" + resource.group(1), resource.group(2));
        }
        return maven.build(
                dir.resolve("project"),
                "<dependencies>" + find(DEPENDENCIES, guide).group(1) + "</dependencies>");
    }

    private void assertFormsACluster(String framework, String guide) throws Exception {
        String classPath = build(guide);
        MatchResult program = find(PROGRAM, guide);
        String policy = POLICY.matcher(guide)
                .results()
                .map(option -> option.group(1))
                .findFirst()
                .orElse("once");

        try (InProcessGateway gateway = InProcessGateway.start(dir.resolve("gateway"), "--bootstrap-policy=" + policy);
                ChildProcess first = start(gateway, 1, classPath, program.group(2));
                ChildProcess second = start(gateway, 2, classPath, program.group(2))) {
            first.awaitLine("members: 2");
            second.awaitLine("members: 2");

            // The framework's own discovery, such as multicast, could also have formed the cluster.
            try (ChildProcess nodes = gateway.commandLine(
                    gateway.certs().namespace("alpha").operatorDirectory(), "node", "list", "--json")) {
                assertThat(nodes.exitCode()).isZero();
                assertThat(String.join("", nodes.lines()))
                        .contains("\"node_id\":1", "\"node_id\":2", '"' + framework + '"');
            }
        }
    }

    /** Returns the guide's section about a framework. */
    static String section(String framework) throws IOException {
        Pattern section = Pattern.compile("(?ims)^## (?:Apache )?" + framework + "$(.*?)(?=^## |\\z)");
        return find(section, Files.readString(GUIDE)).group(1);
    }

    private void write(String name, String text) throws IOException {
        Path file = dir.resolve("project").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    /** Starts a member in its own working directory, in which the example may keep its storage. */
    private ChildProcess start(InProcessGateway gateway, int id, String classPath, String main) throws IOException {
        Path workingDirectory = Files.createDirectory(dir.resolve("member-" + id));
        return ChildProcess.java(
                List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", workingDirectory.toString()),
                List.of(
                        "-Drollcall.credentials="
                                + gateway.certs().namespace("alpha").nodeDirectory(id),
                        "-Drollcall.targets=" + gateway.target(),
                        "-Dratis.port=" + TestPorts.reserve()),
                classPath,
                main,
                List.of(),
                Map.of());
    }
}
