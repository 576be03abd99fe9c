package io.rollcall.systemtests.interop;

import static io.rollcall.systemtests.interop.HostApplicationsIT.dependencies;
import static io.rollcall.systemtests.interop.HostApplicationsIT.dependency;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ExternalMaven;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the client guide's Spring class in each place where a Spring Boot application runs. */
@Tag("long")
class SpringBootIT {
    @RegisterExtension
    static final GatewayExtension GATEWAY = GatewayExtension.with();

    private static Path project;
    private static String classPath;

    private final DevNamespace namespace = GATEWAY.newNamespace(1);

    enum Settings {
        NONE,
        VALID,
        /** The settings of production, whose directory does not exist where the tests run. */
        UNUSABLE
    }

    @BeforeAll
    static void build(@TempDir Path shared) throws Exception {
        project = shared.resolve("project");
        copy("SpringHost.java", HostApplicationsIT.addSpringClass(project));
        StringBuilder libraries = new StringBuilder(HostApplicationsIT.client());
        Stream.of("webmvc", "actuator", "test")
                .forEach(name -> libraries.append(
                        dependency("org.springframework.boot", "spring-boot-starter-" + name, "4.1.3")));
        String pom = HostApplicationsIT.SPRING_BOOT + dependencies(libraries.toString());
        classPath = new ExternalMaven(shared).build(project, pom + ExternalMaven.releasedRepository());
    }

    @ParameterizedTest
    @CsvSource({
        "mock test,        NONE,     false",
        "mock test,        UNUSABLE, false",
        "random port test, NONE,     false",
        "random port test, VALID,    true",
        "no web server,    VALID,    false",
        "closed child,     VALID,    true",
        "management port,  VALID,    true",
        "parent,           VALID,    true",
        "lazy,             VALID,    true",
        "new context,      VALID,    true",
        "paused,           VALID,    true",
    })
    void anApplication_isListed_whileItServes(String place, Settings settings, boolean isListed) throws Exception {
        try (ChildProcess host = start(settings, List.of(), classPath, "host.SpringHost", place)) {
            runAndClose(host, isListed);
        }
    }

    @Test
    void aWebApplicationWithUnusableCredentials_failsToStart() throws Exception {
        try (ChildProcess host = start(Settings.UNUSABLE, List.of(), classPath, "host.SpringHost", "lazy")) {
            assertThat(host.exitCode()).isOne();
            host.awaitText("CredentialsException");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWar_isListedOrNamesTheMissingProperty_andLeavesNoThreadBehind(boolean knowsPort, @TempDir Path base)
            throws Exception {
        Path war = base.resolve("war");
        Path lib = Files.createDirectories(war.resolve("WEB-INF/lib"));
        List<String> tomcat = new ArrayList<>();
        for (String entry : classPath.split(":", -1)) {
            Path file = Path.of(entry);
            if (entry.matches(".*/(tomcat-embed|jakarta.annotation)-[^/]*")) {
                tomcat.add(entry);
            } else if (entry.endsWith(".jar")) {
                Files.copy(file, lib.resolve(file.getFileName()));
            }
        }
        Path classes = Files.createDirectories(war.resolve("WEB-INF/classes/host"));
        try (Stream<Path> files = Files.list(project.resolve("target/classes/host"))) {
            for (Path file : files.toList()) {
                Files.copy(file, classes.resolve(file.getFileName()));
            }
        }
        String port = String.valueOf(TestPorts.reserve());
        // Tomcat's start script opens these packages, so that Tomcat can search for leaks.
        List<String> options = new ArrayList<>(List.of(
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--add-opens=java.base/java.io=ALL-UNNAMED",
                "--add-opens=java.rmi/sun.rmi.transport=ALL-UNNAMED"));
        if (knowsPort) {
            options.add("-Dlocal.server.port=" + port);
        }
        String main = copy("ServletContainer.java", base).toString();

        try (ChildProcess host =
                start(Settings.VALID, options, String.join(":", tomcat), main, base.toString(), war.toString(), port)) {
            if (!knowsPort) {
                host.awaitText("In a WAR, set local.server.port");
                assertThat(listedPorts()).isEmpty();
                return;
            }
            runAndClose(host, true);

            // Tomcat still reports Netty's ThreadLocal in its own threads, and replaces those threads.
            assertThat(host.lines()).noneMatch(line -> line.matches(".*(started a thread|Illegal access|Exception).*"));
        }
    }

    private void runAndClose(ChildProcess host, boolean isListed) throws Exception {
        String port = host.awaitLine("port: ").substring("port: ".length());
        assertThat(listedPorts()).isEqualTo(isListed ? List.of(Integer.parseInt(port)) : List.of());
        host.type("close");
        host.awaitLine("closed");
        assertThat(listedPorts()).isEmpty();
        host.type("exit");
        assertThat(host.exitCode()).isZero();
    }

    private ChildProcess start(Settings settings, List<String> options, String path, String main, String... arguments) {
        List<String> all = new ArrayList<>(options);
        all.addAll(List.of("-Dserver.address=127.0.0.1", "-Dserver.port=0"));
        Path directory = settings == Settings.VALID ? namespace.nodeDirectory(1) : project.resolve("missing");
        Map<String, String> environment = settings == Settings.NONE
                ? Map.of()
                : Map.of(
                        "ROLLCALL_CREDENTIALS",
                        directory.toString(),
                        "ROLLCALL_TARGETS",
                        GATEWAY.gateway().target());
        return ChildProcess.java(List.of(), all, path, main, List.of(arguments), environment);
    }

    private List<Integer> listedPorts() {
        try (GatewayClient operator = GatewayClient.builder()
                .target(GATEWAY.gateway().target())
                .credentials(NodeCredentials.fromDirectory(namespace.operatorDirectory()))
                .build()) {
            return operator.nodes().nodes().stream().map(Node::port).toList();
        }
    }

    private static Path copy(String program, Path directory) throws IOException {
        Path file = directory.resolve(program);
        try (InputStream source = SpringBootIT.class.getResourceAsStream("/hosts/" + program)) {
            Files.copy(Objects.requireNonNull(source), file);
        }
        return file;
    }
}
