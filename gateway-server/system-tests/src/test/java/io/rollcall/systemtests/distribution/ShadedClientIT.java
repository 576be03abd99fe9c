package io.rollcall.systemtests.distribution;

import static io.rollcall.systemtests.distribution.Distribution.released;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.Hazelcast;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayExtension;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;

/** Uses the shaded client that {@code scripts/package} has built, in JVMs that have none of the client's libraries. */
@Tag("long")
class ShadedClientIT {
    private static final String PREFIX = "io/rollcall/shaded/";

    /** Prints what relocation can break unnoticed, because Netty and the client have fallbacks. */
    private static final String PROBE = """
            import io.rollcall.client.*;
            import io.rollcall.shaded.io.netty.handler.ssl.OpenSsl;
            import io.rollcall.shaded.io.rollcall.v1.NodeInfo;

            public class Probe {
                public static void main(String[] args) {
                    OpenSsl.ensureAvailability();
                    System.out.println("message: " + NodeInfo.getDescriptor().getFullName());
                    try (GatewayClient client = GatewayClient.builder().settings(System::getProperty).build()) {
                        client.resetBootstrap("test", true, 1);
                    } catch (GatewayException e) {
                        System.out.println("reason: " + e.reason().orElse(e.getMessage()));
                    }
                }
            }
            """;

    private static final String HAZELCAST_XML = """
            <hazelcast xmlns="http://www.hazelcast.com/schema/config">
              <cluster-name>shaded</cluster-name>
              <properties>
                <property name="hazelcast.discovery.enabled">true</property>
                <property name="hazelcast.phone.home.enabled">false</property>
                <property name="hazelcast.socket.bind.any">false</property>
              </properties>
              <network>
                <port>0</port>
                <interfaces enabled="true"><interface>127.0.0.1</interface></interfaces>
                <join><discovery-strategies>
                  <discovery-strategy class="io.rollcall.hazelcast.RollcallDiscoveryStrategy" enabled="true">
                    <properties>
                      <property name="credentials">${credentials}</property>
                      <property name="targets">${targets}</property>
                    </properties>
                  </discovery-strategy>
                </discovery-strategies></join>
              </network>
            </hazelcast>
            """;

    /** An application's own gRPC, with Netty 4.1 and protobuf 3. The client's messages need protobuf 4. */
    private static final String OLD_LIBRARIES = """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>org.example</groupId><artifactId>server</artifactId><version>1</version>
              <dependencies>
                <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId><version>1.62.2</version></dependency>
                <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId><version>1.62.2</version></dependency>
              </dependencies>
            </project>
            """;

    @RegisterExtension
    static final GatewayExtension GATEWAY = GatewayExtension.with();

    @TempDir
    private Path dir;

    static Path artifact(String name, String suffix) {
        return released("maven/io/rollcall/%1$s/VERSION/%1$s-VERSION%2$s".formatted(name, suffix));
    }

    static Path jarOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHazelcastServer_formsItsCluster_withOnlyThreeMoreJarsInLib(boolean hasOldLibraries) throws Exception {
        Path lib = Files.createDirectory(dir.resolve("lib"));
        for (Path jar : List.of(
                jarOf(Hazelcast.class),
                jarOf(Logger.class),
                artifact("rollcall-client-shaded", ".jar"),
                artifact("rollcall-hazelcast", ".jar"))) {
            Files.copy(jar, lib.resolve(jar.getFileName()));
        }
        if (hasOldLibraries) {
            Files.writeString(dir.resolve("pom.xml"), OLD_LIBRARIES);
            ShellCommand.lines(
                    dir,
                    "mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies"
                            + " -DoutputDirectory=old && ls old/protobuf-java-3.*");
        }
        Files.writeString(dir.resolve("hazelcast.xml"), HAZELCAST_XML);
        Files.writeString(dir.resolve("Probe.java"), PROBE);
        DevNamespace namespace = GATEWAY.newNamespace(1);
        String target = GATEWAY.gateway().target();
        String java = "exec \"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -cp 'old/*:lib/*'"
                + " -Dcredentials=\"$1\" -Dtargets=\"$2\" ";

        assertThat(ShellCommand.lines(dir, java + "Probe.java", namespace.nodeDirectory(1), target))
                .contains("message: rollcall.v1.NodeInfo", "reason: NOT_PERMITTED");

        String starter = "-Dhazelcast.config=hazelcast.xml com.hazelcast.core.server.HazelcastMemberStarter";
        try (ChildProcess server = ShellCommand.start(dir, java + starter, namespace.nodeDirectory(1), target);
                GatewayClient operator = GatewayClient.builder()
                        .target(target)
                        .credentials(NodeCredentials.fromDirectory(namespace.operatorDirectory()))
                        .build()) {
            await().untilAsserted(() -> assertThat(operator.leader().leader().map(Node::id))
                    .as("%s", server.lines())
                    .contains(1));
        }
    }

    @Test
    void theJar_hasNoClassThatCanConflict_andAttributesEveryLibrary() throws IOException {
        try (ZipFile jar =
                new ZipFile(artifact("rollcall-client-shaded", ".jar").toFile())) {
            List<String> files = jar.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> !name.endsWith("/"))
                    .toList();
            String attributions = new String(
                    jar.getInputStream(jar.getEntry("META-INF/THIRD-PARTY.txt")).readAllBytes(),
                    StandardCharsets.UTF_8);
            List<String> attributed = Pattern.compile("(?m)^(com|io|org)\\.\\S+")
                    .matcher(attributions)
                    .results()
                    .map(match -> PREFIX + match.group().replace('.', '/'))
                    .toList();

            String descriptor = "META-INF/versions/9/module-info.class";
            assertThat(ModuleDescriptor.read(jar.getInputStream(jar.getEntry(descriptor)))
                            .name())
                    .isEqualTo("io.rollcall.client");
            assertThat(files)
                    .contains("META-INF/LICENSE.txt", "META-INF/NOTICE.txt", "META-INF/license/LICENSE.boringssl.txt")
                    .filteredOn(name -> !name.equals(descriptor))
                    .filteredOn(name -> name.matches(".*\\.class|META-INF/(services|native)/.*"))
                    .allMatch(name -> name.matches("(META-INF/(services|native)/(lib)?)?io.rollcall.*"));
            assertThat(files)
                    .filteredOn(name -> name.startsWith(PREFIX) && !name.startsWith(PREFIX + "io/rollcall/"))
                    .allMatch(name -> attributed.stream().anyMatch(name::startsWith));
        }
    }

    @Test
    void theFakeGateway_worksWithTheShadedClient_whichDoesNotContainIt() throws Exception {
        Path client = artifact("rollcall-client-shaded", ".jar");
        try (ZipFile jar = new ZipFile(client.toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName)).noneMatch(name -> name.contains("FakeGateway"));
        }
        Files.writeString(dir.resolve("Probe.java"), """
                import io.rollcall.client.*;
                import io.rollcall.client.testing.FakeGateway;

                public class Probe {
                    public static void main(String[] args) {
                        try (FakeGateway gateway = FakeGateway.start(); GatewayClient client = gateway.client(7)) {
                            client.register(NodeDescription.of("10.0.0.7", 5000));
                            System.out.println("registered: " + gateway.isRegistered(7));
                        }
                    }
                }
                """);
        String classPath =
                client + ":" + artifact("rollcall-client-testing", "-shaded.jar") + ":" + jarOf(Logger.class);

        assertThat(ShellCommand.lines(dir, "\"$JAVA_HOME/bin/java\" -cp \"$1\" Probe.java", classPath))
                .contains("registered: true");
    }

    @Test
    void theXdsJar_sharesNoClassWithAClientOrALibrary() throws IOException {
        try (ZipFile jar = new ZipFile(artifact("rollcall-client-xds", ".jar").toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName))
                    .contains("META-INF/LICENSE.txt", "META-INF/THIRD-PARTY.txt")
                    .filteredOn(name -> name.endsWith(".class"))
                    .anyMatch(name -> name.endsWith("/GatewayClient.class"))
                    .allMatch(name -> name.startsWith("io/rollcall/client/xds/"));
        }
    }

    @Test
    void everyRollcallArtifactInTheBom_isReleased() throws IOException {
        List<String> listed = Pattern.compile("io\\.rollcall</groupId>\\s*<artifactId>(rollcall-(?!bom)[a-z-]+)<")
                .matcher(Files.readString(artifact("rollcall-bom", ".pom")))
                .results()
                .map(match -> match.group(1))
                .toList();

        assertThat(listed)
                .contains("rollcall-client-shaded")
                .contains("rollcall-ratis", "rollcall-jgroups", "rollcall-hazelcast", "rollcall-pekko");
        for (String name : listed) {
            for (String suffix : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar")) {
                assertThat(artifact(name, suffix)).isNotEmptyFile();
            }
        }
    }
}
