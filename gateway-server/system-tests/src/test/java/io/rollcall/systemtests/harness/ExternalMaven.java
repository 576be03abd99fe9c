package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.distribution.Distribution;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs Maven as a user of Rollcall would. It works on a temporary copy of the local Maven repository, without
 * Rollcall's own artifacts, so the real repository is not modified.
 */
public final class ExternalMaven {
    private static final Pattern INSTALL = Pattern.compile("(?m)^mvn (-pl .* install .*)$");

    private final Path dir;
    private final Path repository;

    public ExternalMaven(Path dir) throws IOException, InterruptedException, URISyntaxException {
        this.dir = dir;
        this.repository = dir.resolve("repository");
        run(dir, "cp", "-rl", localRepository().toString(), repository.toString());
        run(repository, "rm", "-rf", "io/rollcall");
        // A download changes these files in place, which would reach the real repository through the hard links.
        run(
                repository,
                "find",
                ".",
                "(",
                "-name",
                "_remote.repositories",
                "-o",
                "-name",
                "*.lastUpdated",
                ")",
                "-delete");
    }

    /** Runs the guide's install command in a copy of the checkout. */
    public void install(String guide) throws IOException, InterruptedException {
        Path sources = Files.createDirectory(dir.resolve("rollcall"));
        run(
                Checkout.path(""),
                "bash",
                "-c",
                "git ls-files -z --cached --others --exclude-standard --deduplicate | xargs -0 cp -P --parents -t "
                        + sources);
        maven(sources, List.of(find(INSTALL, guide).group(1).split(" ")));
    }

    /** Writes a POM with the given elements, compiles the project, and returns its class path. */
    public String build(Path project, String pomElements) throws IOException, InterruptedException {
        return build(project, pomElements, "", List.of());
    }

    /** Also adds plugins to the POM. The options may include a later phase, such as {@code package}. */
    public String build(Path project, String pomElements, String plugins, List<String> options)
            throws IOException, InterruptedException {
        Files.writeString(project.resolve("pom.xml"), """
                <project xmlns="http://maven.apache.org/POM/4.0.0">
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>org.example</groupId>
                  <artifactId>node</artifactId>
                  <version>1</version>
                  <properties>
                    <maven.compiler.release>25</maven.compiler.release>
                    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
                  </properties>
                %s
                  <build><plugins>%s%s%s</plugins></build>
                </project>
                """.formatted(
                        pomElements, plugin("resources"), plugin("compiler"), plugins));
        Path classPath = project.resolve("class-path");
        List<String> arguments = new ArrayList<>(options);
        arguments.addAll(List.of(
                "compile",
                "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath",
                "-Dmdep.outputFile=" + classPath));
        maven(project, arguments);
        return project.resolve("target/classes") + ":" + Files.readString(classPath);
    }

    /** Returns the POM element for the repository that {@code scripts/package} has built. */
    public static String releasedRepository() {
        return """
                <repositories><repository>
                  <id>release</id><url>%s</url>
                  <releases><checksumPolicy>fail</checksumPolicy></releases>
                  <snapshots><checksumPolicy>fail</checksumPolicy></snapshots>
                </repository></repositories>
                """.formatted(Distribution.released("maven").toUri());
    }

    public static Matcher find(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        assertThat(matcher.find()).as("%s", pattern).isTrue();
        return matcher;
    }

    private void maven(Path project, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("mvn", "-q", "-Dmaven.repo.local=" + repository));
        command.addAll(arguments);
        run(project, command.toArray(String[]::new));
    }

    private static void run(Path workingDirectory, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(workingDirectory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes());
        assertThat(process.waitFor()).as("%s: %s", List.of(command), output).isZero();
    }

    /** Returns the local Maven repository from which this test's own libraries were loaded. */
    private static Path localRepository() throws URISyntaxException {
        URL jar = Channel.class.getProtectionDomain().getCodeSource().getLocation();
        Path artifact = Path.of(jar.toURI()).getParent().getParent(); // The JAR is in <repo>/io/grpc/<name>/<version>.
        return artifact.getParent().getParent().getParent();
    }

    /**
     * Returns the POM element for a Maven plugin, with the same version that Rollcall's own build uses. The default
     * version differs between releases of Maven.
     */
    public static String plugin(String name) throws IOException {
        Pattern pinned =
                Pattern.compile("<artifactId>maven-" + name + "-plugin</artifactId>\\s*<version>[^<]*</version>");
        return "<plugin>"
                + find(pinned, Files.readString(Checkout.path("pom.xml"))).group() + "</plugin>";
    }
}
