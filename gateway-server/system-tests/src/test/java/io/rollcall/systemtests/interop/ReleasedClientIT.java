package io.rollcall.systemtests.interop;

import static io.rollcall.systemtests.interop.HostApplicationsIT.dependencies;
import static io.rollcall.systemtests.interop.HostApplicationsIT.dependency;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ExternalMaven;
import io.rollcall.systemtests.harness.GatewayExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the Java artifacts from Maven projects outside the checkout, which have only the release's repository. */
@Tag("long")
class ReleasedClientIT {
    private static final String ASSEMBLY = """
            <plugin>
              <artifactId>maven-assembly-plugin</artifactId><version>3.7.1</version>
              <configuration><descriptorRefs><descriptorRef>jar-with-dependencies</descriptorRef></descriptorRefs></configuration>
              <executions><execution><phase>package</phase><goals><goal>single</goal></goals></execution></executions>
            </plugin>
            """;

    /** Joins with only the environment, and then prints the threads that have outlived the client. */
    private static final String PROBE = """
            package app;

            import io.rollcall.client.*;

            public class Probe {
                public static void main(String[] args) throws Exception {
                    var before = Thread.getAllStackTraces().keySet();
                    try (GatewayClient client = GatewayClient.builder().build()) {
                        client.register(NodeDescription.of("10.0.0.7", 5000));
                        client.watch().awaitView(view -> view.nodes().size() == 1, java.time.Duration.ofMinutes(1));
                        client.resetBootstrap("test", true, 1);
                    } catch (GatewayException e) {
                        System.out.println("reason: " + e.reason().orElse(e.getMessage()));
                    }
                    System.out.println("threads: " + Thread.getAllStackTraces().keySet().stream()
                            .filter(thread -> !before.contains(thread)).map(Thread::getName).toList());
                    System.out.println("module: " + GatewayClient.class.getModule().getName());
                    System.out.println("native TLS: " + Class.forName(args[0]).getMethod("isAvailable").invoke(null));
                }
            }
            """;

    @RegisterExtension
    static final GatewayExtension GATEWAY = GatewayExtension.with();

    private static ExternalMaven maven;

    @TempDir
    private Path project;

    @BeforeAll
    static void copyRepository(@TempDir Path shared) throws Exception {
        maven = new ExternalMaven(shared);
    }

    private static String rollcall(String artifact) {
        return "<dependency><groupId>io.rollcall</groupId><artifactId>" + artifact + "</artifactId></dependency>";
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(project.resolve(file).getParent());
        Files.writeString(project.resolve(file), text);
    }

    private static ChildProcess java(Map<String, String> environment, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(List.of(arguments));
        return ChildProcess.command(command, environment);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollcall-client", "rollcall-client-shaded"})
    void aClient_worksOnTheModulePath_andInOneJar_andLeavesNoThread(String client) throws Exception {
        write("src/main/java/module-info.java", "module app { requires io.rollcall.client; }");
        write("src/main/java/app/Probe.java", PROBE);
        String path = maven.build(
                project,
                dependencies(rollcall(client)) + ExternalMaven.releasedRepository(),
                ExternalMaven.plugin("surefire") + ExternalMaven.plugin("jar") + ASSEMBLY,
                List.of("package"));
        Map<String, String> environment = Map.of(
                "ROLLCALL_CREDENTIALS", GATEWAY.newNamespace(1).nodeDirectory(1).toString(),
                "ROLLCALL_TARGET", GATEWAY.gateway().target());

        String openSsl = (client.endsWith("shaded") ? "io.rollcall.shaded." : "") + "io.netty.handler.ssl.OpenSsl";

        try (ChildProcess modular = java(environment, "-p", path, "-m", "app/app.Probe", openSsl)) {
            assertThat(modular.exitCode()).as("%s", modular.lines()).isZero();
            assertThat(modular.lines())
                    .contains("reason: NOT_PERMITTED", "threads: []", "native TLS: true", "module: io.rollcall.client");
        }
        try (ChildProcess single =
                java(environment, "-cp", project + "/target/node-1-jar-with-dependencies.jar", "app.Probe", openSsl)) {
            assertThat(single.exitCode()).as("%s", single.lines()).isZero();
            assertThat(single.lines()).contains("reason: NOT_PERMITTED", "threads: []", "native TLS: true");
        }
    }

    @ParameterizedTest
    @CsvSource({"rollcall-client, false", "rollcall-client-shaded, false", "rollcall-client, true"})
    void theGuidesTest_passesAgainstTheRealGateway(String client, boolean usesSpringBoot) throws Exception {
        String guide = Files.readString(Checkout.path("docs/guides/testing.md"));
        String test = ExternalMaven.find(Pattern.compile("(?s)```java SecurityTest.java\n(.*?)```"), guide)
                .group(1);
        assertThat(test.lines()).hasSizeLessThan(40);
        String libraries = rollcall(client)
                + ExternalMaven.find(Pattern.compile("(?s)```xml\n(.*?)```"), guide)
                        .group(1);
        if (usesSpringBoot) {
            libraries += dependency("org.springframework.boot", "spring-boot-starter-test", "4.1.3");
            test = test.replace("class SecurityTest {", """
                    @org.springframework.boot.test.context.SpringBootTest(classes = Object.class)
                    class SecurityTest {""");
        } else {
            libraries += dependency(
                    "org.junit.jupiter",
                    "junit-jupiter",
                    Test.class.getPackage().getImplementationVersion());
        }
        write("src/test/java/SecurityTest.java", test);

        String path = maven.build(
                project,
                (usesSpringBoot ? HostApplicationsIT.SPRING_BOOT : "")
                        + dependencies(libraries)
                        + ExternalMaven.releasedRepository(),
                ExternalMaven.plugin("surefire"),
                List.of("test"));

        assertThat(project.resolve("target/surefire-reports/SecurityTest.txt"))
                .content()
                .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0");
        assertThat(path).doesNotContain("javalin", "sqlite", "bcprov", "rollcall-gateway");
    }

    @Test
    void theTestGateway_servesAnyNode_andEndsWithAParentThatIsKilled() throws Exception {
        write("src/main/java/Parent.java", """
                public class Parent {
                    public static void main(String[] args) throws Exception {
                        var gateway = new io.rollcall.junit.TestGateway("red");
                        gateway.start();
                        System.out.println("namespace: " + gateway.client("red", 4711).stats());
                        System.out.println("directory: " + gateway.directory());
                        Thread.sleep(600_000);
                    }
                }
                """);
        String path = maven.build(
                project,
                dependencies(rollcall("rollcall-client-shaded") + rollcall("rollcall-junit"))
                        + ExternalMaven.releasedRepository());

        try (ChildProcess parent = java(Map.of(), "-cp", path, "Parent")) {
            Path directory = Path.of(parent.awaitLine("directory: ").substring("directory: ".length()));
            ProcessHandle child = ProcessHandle.of(parent.pid())
                    .orElseThrow()
                    .children()
                    .findFirst()
                    .orElseThrow();
            parent.kill();

            // An orphan's zombie may stay for a while, but has no command any more.
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> child.info().command().isEmpty());
            assertThat(directory.getParent()).doesNotExist();
        }
    }
}
