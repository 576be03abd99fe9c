package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks which jars an installation has, and which of them each program loads. */
@Tag("e2e")
class ClassPathIT {
    private final Path lib = Distribution.tree().resolve("lib");

    /** Returns the name of the jar, followed by the names on its manifest's class path. */
    static List<String> classPath(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            String libraries = file.getManifest().getMainAttributes().getValue("Class-Path");
            return List.of((jar.getFileName() + " " + libraries).split(" "));
        }
    }

    static List<String> jarsIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".jar"))
                    .toList();
        }
    }

    @Test
    void theTwoPrograms_loadExactlyTheJarsInLib() throws IOException {
        List<String> loaded = Stream.concat(
                        classPath(lib.resolve("rollcall-gateway.jar")).stream(),
                        classPath(lib.resolve("rollcall.jar")).stream())
                .distinct()
                .toList();

        assertThat(jarsIn(lib))
                .containsExactlyInAnyOrderElementsOf(loaded)
                .noneMatch(name -> name.matches(".*(demo|-tests|junit|assertj|codegen).*"));
    }

    @Test
    void theGateway_hasXds_andEachProgramHasOneLogger() throws IOException {
        assertThat(classPath(lib.resolve("rollcall-gateway.jar")))
                .anyMatch(name -> name.startsWith("rollcall-xds-"))
                .anyMatch(name -> name.startsWith("logback-classic-"))
                .noneMatch(name -> name.startsWith("slf4j-simple-"));
        assertThat(classPath(lib.resolve("rollcall.jar")))
                .anyMatch(name -> name.startsWith("slf4j-simple-"))
                .noneMatch(name -> name.startsWith("logback-"));
    }
}
