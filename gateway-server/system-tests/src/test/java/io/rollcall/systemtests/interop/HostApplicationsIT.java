package io.rollcall.systemtests.interop;

import static io.rollcall.systemtests.harness.ExternalMaven.find;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ExternalMaven;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.JvmSetup;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Adds the released artifacts to applications that have their own libraries and packaging. The dependencies come from
 * the guides, and the programs from the resource directory {@code hosts}. Maven downloads the applications' libraries.
 */
@Tag("long")
class HostApplicationsIT {
    private static final Pattern BOM = Pattern.compile("(?s)<dependencyManagement>.*?</dependencyManagement>");
    private static final Pattern CLIENT = Pattern.compile("(?s)\n<dependencies>(.*?)</dependencies>");
    private static final Pattern DEPENDENCIES = Pattern.compile("(?s)```xml\\s+(<dependency>.*?)```");
    private static final Pattern SPRING_CLASS = Pattern.compile("(?s)```java RollcallConfiguration.java\n(.*?)```");

    static final String SPRING_BOOT = """
            <parent>
              <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-parent</artifactId>
              <version>4.1.3</version><relativePath/>
            </parent>
            """;
    private static final String SPRING_BOOT_PLUGIN = """
            <plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId></plugin>
            """;
    private static final String SHADE_PLUGIN = """
            <plugin>
              <artifactId>maven-shade-plugin</artifactId><version>3.6.2</version>
              <executions><execution><goals><goal>shade</goal></goals></execution></executions>
            </plugin>
            """;
    private static final String ASSEMBLY_PLUGIN = """
            <plugin>
              <artifactId>maven-assembly-plugin</artifactId><version>3.7.1</version>
              <configuration><descriptorRefs><descriptorRef>jar-with-dependencies</descriptorRef></descriptorRefs></configuration>
              <executions><execution><phase>package</phase><goals><goal>single</goal></goals></execution></executions>
            </plugin>
            """;

    @RegisterExtension
    static final GatewayExtension GATEWAY = GatewayExtension.with();

    private static ExternalMaven maven;

    private final DevNamespace namespace = GATEWAY.newNamespace(2);

    @TempDir
    private Path project;

    @BeforeAll
    static void copyLocalRepository(@TempDir Path shared) throws Exception {
        maven = new ExternalMaven(shared);
    }

    @Test
    void aSpringBootApplication_registers_andItsWebServerResponds() throws Exception {
        String webFlux = dependency("org.springframework.boot", "spring-boot-starter-webflux", "4.1.3");
        addSpringClass(project);
        build("WebHost", SPRING_BOOT + dependencies(client() + webFlux), SPRING_BOOT_PLUGIN);
        String credentials = "-Drollcall.credentials=" + namespace.nodeDirectory(1);
        String targets = "-Drollcall.targets=" + GATEWAY.gateway().target();

        try (ChildProcess host = start(credentials, targets, "-jar", project + "/target/node-1.jar")) {
            host.awaitLine("registered");
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + nodes().getFirst().port()))
                    .timeout(JvmSetup.TIMEOUT)
                    .build();

            assertThat(HttpClient.newHttpClient()
                            .send(request, BodyHandlers.ofString())
                            .body())
                    .isEqualTo("hello from WebFlux");
        }
    }

    @Test
    void anApplicationWithProtobuf3AndSlf4j1_registers() throws Exception {
        String own = dependency("com.google.protobuf", "protobuf-java", "3.25.1")
                + dependency("io.grpc", "grpc-netty", "1.62.2")
                + dependency("org.slf4j", "slf4j-api", "1.7.36");
        String classPath = build("PlainHost", dependencies(client() + own), "");

        assertRegistersAndChangesNothing(classPath);
        assertThat(classPath).contains("protobuf-java-3.", "grpc-core-1.62.2", "netty-handler-4.1.", "slf4j-api-1.7.");
    }

    @Test
    void aFatJarFromTheShadePlugin_registers() throws Exception {
        build("PlainHost", dependencies(client()), SHADE_PLUGIN);

        assertRegistersAndChangesNothing(project + "/target/node-1.jar");
    }

    @Test
    void aFatJarFromTheAssemblyPlugin_registers() throws Exception {
        build("PlainHost", dependencies(client()), ASSEMBLY_PLUGIN);

        assertRegistersAndChangesNothing(project + "/target/node-1-jar-with-dependencies.jar");
    }

    @Test
    void theAdaptersAndTheXdsCredentials_addNoLibraryExceptSlf4jAndAnnotations() throws Exception {
        List<String> artifacts = List.of(
                "rollcall-ratis", "rollcall-jgroups", "rollcall-hazelcast", "rollcall-pekko", "rollcall-client-xds");
        StringBuilder all = new StringBuilder();
        artifacts.forEach(name -> all.append(dependency("io.rollcall", name, Distribution.VERSION)));

        String classPath = build("PlainHost", dependencies(all.toString()), "");

        assertThat(Stream.of(classPath.split(":")).map(entry -> entry.replaceAll(".*/|-\\d.*", "")))
                .filteredOn(name -> !artifacts.contains(name))
                .containsOnly("classes", "rollcall-client-shaded", "slf4j-api", "jspecify");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAdapterAndTheXdsCredentials_workTogether_inEitherOrder(boolean isAdapterFirst) throws Exception {
        String jgroups = FrameworkGuidesIT.section("jgroups");
        String adapter = find(DEPENDENCIES, jgroups).group(1);
        String xds = find(DEPENDENCIES, guide("guides/service-discovery")).group(1);
        String own = Stream.of("grpc-services", "grpc-stub", "grpc-protobuf")
                .map(name -> dependency("io.grpc", name, "1.86.0"))
                .reduce("", String::concat);
        String classPath = build("XdsHost", dependencies((isAdapterFirst ? adapter + xds : xds + adapter) + own), "");
        Path bootstrap = project.resolve("xds.json");
        try (ChildProcess command = GATEWAY.gateway().commandLine(namespace.nodeDirectory(1), "xds", "bootstrap")) {
            assertThat(command.exitCode()).as("%s", command.lines()).isZero();
            Files.write(bootstrap, command.lines());
        }

        try (ServingNode service = new ServingNode(2, namespace.nodeDirectory(2), _ -> {})) {
            service.join(
                    GATEWAY.gateway().target(),
                    NodeDescription.of("127.0.0.1", service.port()).notLeaderEligible());
            try (ChildProcess host = start("-Dio.grpc.xds.bootstrap=" + bootstrap, "-cp", classPath, "host.XdsHost")) {
                host.awaitLine("called: SERVING");

                assertThat(nodes()).flatMap(Node::capabilities).containsOnly("jgroups", "raft");
            }
        }
        assertThat(classPath).contains("protobuf-java-3.");
    }

    /** The program exits only if all of the client's threads are daemon threads. */
    private void assertRegistersAndChangesNothing(String classPath) throws Exception {
        try (ChildProcess host =
                start("--add-opens=java.base/java.lang=ALL-UNNAMED", "-cp", classPath, "host.PlainHost")) {
            assertThat(host.exitCode()).as("%s", host.lines()).isZero();
            assertThat(host.lines()).contains("changed: []");
        }
        assertThat(nodes()).extracting(Node::id).containsExactly(1);
    }

    /** Packages the program, and returns its class path. */
    private String build(String program, String pomElements, String plugin) throws Exception {
        try (InputStream source = getClass().getResourceAsStream("/hosts/" + program + ".java")) {
            Files.copy(
                    source,
                    Files.createDirectories(project.resolve("src/main/java/host"))
                            .resolve(program + ".java"));
        }
        return maven.build(
                project,
                pomElements + ExternalMaven.releasedRepository(),
                ExternalMaven.plugin("surefire") + ExternalMaven.plugin("jar") + plugin,
                List.of("package"));
    }

    private ChildProcess start(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-Dcredentials=" + namespace.nodeDirectory(1),
                "-Dtargets=" + GATEWAY.gateway().target()));
        command.addAll(List.of(arguments));
        return ChildProcess.command(command, Map.of());
    }

    private List<Node> nodes() {
        try (GatewayClient operator = GatewayClient.builder()
                .target(GATEWAY.gateway().target())
                .credentials(NodeCredentials.fromDirectory(namespace.operatorDirectory()))
                .build()) {
            return operator.nodes().nodes();
        }
    }

    /** Copies the guide's class into the project's package {@code host}, and returns that package's directory. */
    static Path addSpringClass(Path project) throws IOException {
        String configuration = find(SPRING_CLASS, guide("guides/clients")).group(1);
        Path sources = Files.createDirectories(project.resolve("src/main/java/host"));
        Files.writeString(sources.resolve("RollcallConfiguration.java"), "package host;\n" + configuration);
        return sources;
    }

    static String client() throws IOException {
        return find(CLIENT, guide("guides/clients")).group(1);
    }

    static String dependencies(String elements) throws IOException {
        return find(BOM, guide("guides/clients")).group() + "<dependencies>" + elements + "</dependencies>";
    }

    static String dependency(String group, String artifact, String version) {
        return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>"
                .formatted(group, artifact, version);
    }

    private static String guide(String page) throws IOException {
        return Files.readString(Checkout.path("docs/" + page + ".md"));
    }
}
