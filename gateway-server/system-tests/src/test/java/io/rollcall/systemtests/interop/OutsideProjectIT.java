package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.rollcall.server.testing.Checkout;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Somebody else's Maven project, made of nothing but what README.md says: its command, its coordinates, its program. The
 * local repository is a copy, so that this machine's own does not get the client.
 */
@Tag("long")
class OutsideProjectIT {
    private static final Path ROOT = Checkout.path("");
    private static final Pattern INSTALL = Pattern.compile("`mvn (-pl gateway-client[^`]* install [^`]*)`");
    private static final Pattern COORDINATES =
            Pattern.compile("```xml\n(<dependencyManagement>.*?</dependencies>)\n```", Pattern.DOTALL);
    private static final Pattern PROGRAM = Pattern.compile("```java\n(.*?public class (\\w+).*?)```", Pattern.DOTALL);

    @TempDir
    private Path dir;

    private static String run(Path in, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(in.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes());
        assertThat(process.waitFor()).as("%s: %s", List.of(command), said).isZero();
        return said;
    }

    private static Matcher find(Pattern pattern, String text) {
        Matcher found = pattern.matcher(text);
        assertThat(found.find()).as("%s", pattern).isTrue();
        return found;
    }

    /** Returns the one that this test's own libraries are from. */
    private static Path localRepository() throws URISyntaxException {
        URL jar = Channel.class.getProtectionDomain().getCodeSource().getLocation();
        Path artifact = Path.of(jar.toURI()).getParent().getParent(); // REPOSITORY/io/grpc/ARTIFACT/VERSION/JAR
        return artifact.getParent().getParent().getParent();
    }

    /** The version of this build, which is at hand without a network; Maven's own choice may not be. */
    private static String plugin(String name) throws IOException {
        Pattern pinned =
                Pattern.compile("<artifactId>maven-" + name + "-plugin</artifactId>\\s*<version>[^<]*</version>");
        return "<plugin>"
                + find(pinned, Files.readString(ROOT.resolve("pom.xml"))).group() + "</plugin>";
    }

    @Test
    void aProjectMadeByTheReadme_joins_isSeen_andLeaves() throws Exception {
        String readme = Files.readString(ROOT.resolve("README.md"));
        Path repository = dir.resolve("repository");
        run(dir, "cp", "-rl", localRepository().toString(), repository.toString());
        run(dir, "rm", "-rf", repository.resolve("io/rollcall").toString());
        Path sources = dir.resolve("rollcall");
        run(
                dir,
                "bash",
                "-c",
                "mkdir rollcall && cd " + ROOT
                        + " && git ls-files -z --cached --others --exclude-standard --deduplicate | xargs -0 cp --parents -t "
                        + sources);

        List<String> install = new ArrayList<>(List.of("mvn", "-o", "-q", "-Dmaven.repo.local=" + repository));
        install.addAll(List.of(find(INSTALL, readme).group(1).split(" ")));
        run(sources, install.toArray(String[]::new));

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
                        find(COORDINATES, readme).group(1), plugin("resources"), plugin("compiler")));
        Path classPath = dir.resolve("class-path");
        run(
                project,
                "mvn",
                "-o",
                "-q",
                "-Dmaven.repo.local=" + repository,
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
                node.awaitLine("node 1 founds the cluster");
                watch.awaitLine("{\"event\":\"node\",\"node\":{\"node\":1,\"status\":\"active\"");
                node.terminate();
            }
            watch.awaitLine("{\"event\":\"gone\",\"node\":1");
        }
    }
}
