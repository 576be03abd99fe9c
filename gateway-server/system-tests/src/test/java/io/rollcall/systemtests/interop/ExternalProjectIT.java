package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that a user can build and run a Maven project by following the documentation. The install command and the
 * dependency coordinates come from docs/guides/clients.md, and the sample program comes from README.md. The client
 * library is installed into a temporary copy of the local Maven repository, so the real repository is not modified.
 */
@Tag("long")
class ExternalProjectIT {
    private static final Path ROOT = Checkout.path("");
    private static final Pattern INSTALL = Pattern.compile("(?m)^mvn (-pl gateway-client.* install .*)$");
    private static final Pattern COORDINATES =
            Pattern.compile("```xml\n(<dependencyManagement>.*?</dependencies>)\n```", Pattern.DOTALL);
    private static final Pattern PROGRAM = Pattern.compile("```java\n(.*?public class (\\w+).*?)```", Pattern.DOTALL);

    @TempDir
    private Path dir;

    private String guide;
    private Path repository;

    private static String run(Path workingDirectory, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(workingDirectory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes());
        assertThat(process.waitFor()).as("%s: %s", List.of(command), output).isZero();
        return output;
    }

    private static Matcher find(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        assertThat(matcher.find()).as("%s", pattern).isTrue();
        return matcher;
    }

    /** Returns the local Maven repository from which this test's own libraries were loaded. */
    private static Path localRepository() throws URISyntaxException {
        URL jar = Channel.class.getProtectionDomain().getCodeSource().getLocation();
        Path artifact = Path.of(jar.toURI()).getParent().getParent(); // The JAR is in <repo>/io/grpc/<name>/<version>.
        return artifact.getParent().getParent().getParent();
    }

    /**
     * Returns the POM element for a Maven plugin, with the same version that Rollcall's own build uses. The test runs
     * Maven offline, so Maven could not download the plugin's default version.
     */
    private static String plugin(String name) throws IOException {
        Pattern pinned =
                Pattern.compile("<artifactId>maven-" + name + "-plugin</artifactId>\\s*<version>[^<]*</version>");
        return "<plugin>"
                + find(pinned, Files.readString(ROOT.resolve("pom.xml"))).group() + "</plugin>";
    }

    @BeforeEach
    void copyLocalRepository() throws Exception {
        guide = Files.readString(ROOT.resolve("docs/guides/clients.md"));
        repository = dir.resolve("repository");
        run(dir, "cp", "-rl", localRepository().toString(), repository.toString());
        run(dir, "rm", "-rf", repository.resolve("io/rollcall").toString());
    }

    @Test
    void aProjectBuiltFromTheDocumentation_registersAndDeregisters() throws Exception {
        Path sources = dir.resolve("rollcall");
        run(
                dir,
                "bash",
                "-c",
                "mkdir rollcall && cd " + ROOT
                        + " && git ls-files -z --cached --others --exclude-standard --deduplicate | xargs -0 cp --parents -t "
                        + sources);

        List<String> install = new ArrayList<>(List.of("mvn", "-o", "-q", "-Dmaven.repo.local=" + repository));
        install.addAll(List.of(find(INSTALL, guide).group(1).split(" ")));
        run(sources, install.toArray(String[]::new));

        buildAndRunProject("");
    }

    @Test
    void aProjectBuiltAgainstTheReleasedRepository_registersAndDeregisters() throws Exception {
        Path released = Distribution.released("maven");
        buildAndRunProject("""
                <repositories><repository>
                  <id>release</id><url>%s</url>
                  <releases><checksumPolicy>fail</checksumPolicy></releases>
                  <snapshots><checksumPolicy>fail</checksumPolicy></snapshots>
                </repository></repositories>
                """.formatted(released.toUri()));

        String client = released.resolve("io/rollcall/rollcall-gateway-client/%1$s/rollcall-gateway-client-%1$s"
                        .formatted(Distribution.VERSION))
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
        Matcher program = find(PROGRAM, readme);
        Files.writeString(project.resolve(program.group(2) + ".java"), program.group(1));
        project = dir.resolve("project");
        Files.writeString(project.resolve("pom.xml"), """
                <project xmlns="http://maven.apache.org/POM/4.0.0">
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>org.example</groupId>
                  <artifactId>node</artifactId>
                  <version>1</version>
                  <properties>
                    <maven.compiler.release>17</maven.compiler.release>
                    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
                  </properties>
                %s
                  <build><plugins>%s%s</plugins></build>
                </project>
                """.formatted(
                        find(COORDINATES, guide).group(1) + pomElements, plugin("resources"), plugin("compiler")));
        Path classPath = dir.resolve("class-path");
        run(
                project,
                "mvn",
                "-o",
                "-q",
                "-Dmaven.repo.local=" + repository,
                "-Daether.offline.protocols=file",
                "compile",
                "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath",
                "-Dmdep.outputFile=" + classPath);

        try (InProcessGateway gateway = InProcessGateway.start(dir.resolve("gateway"));
                ChildProcess watch =
                        gateway.commandLine(gateway.certs().namespace("alpha").nodeDirectory(2), "watch", "--json")) {
            watch.awaitLine("{\"event\":\"snapshot\"");
            try (ChildProcess node = ChildProcess.java(
                    project.resolve("target/classes") + ":" + Files.readString(classPath),
                    program.group(2),
                    List.of(
                            gateway.target(),
                            gateway.certs().namespace("alpha").nodeDirectory(1).toString()))) {
                node.awaitLine("node 1 bootstraps the cluster");
                watch.awaitLine("{\"event\":\"node\",\"node\":{\"node\":1,\"status\":\"active\"");
                node.terminate();
            }
            watch.awaitLine("{\"event\":\"removed\",\"node\":1");
        }
    }
}
