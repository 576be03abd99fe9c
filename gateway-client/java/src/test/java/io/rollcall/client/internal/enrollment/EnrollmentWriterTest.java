package io.rollcall.client.internal.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.internal.concurrent.SharedThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EnrollmentWriterTest {
    @TempDir
    private Path dir;

    private EnrollmentWriter writer() {
        return new EnrollmentWriter(dir);
    }

    private static Map<String, String> files(String content) {
        return Map.of("cert.pem", content, "enrollment.json", content);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    private String mode(String name) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.resolve(name)));
    }

    @ParameterizedTest
    @CsvSource({"777, rw-------, rwxr-xr-x", "2750, rw-r-----, rwxr-xr-x", "2777, rw-r-----, rwxrwxr-x"})
    void theKey_isSharedWithTheGroup_onlyInASetgidDirectory(String directory, String key, String issued)
            throws IOException {
        Files.setAttribute(dir, "unix:mode", Integer.parseInt(directory, 8));
        writer().createKey();
        writer().publish(files("a"));
        assertThat(List.of(mode("key.pem"), mode("current"), mode("cert.pem")))
                .containsExactly(key, issued, "rw-r--r--");
    }

    @Test
    void aRenewal_keepsThePreviousFiles_andThoseThatAnotherProcessMayBeWriting() throws IOException {
        for (String content : List.of("a", "b", "c")) {
            writer().publish(files(content));
        }
        assertThat(names()).filteredOn(name -> name.startsWith("issued-")).hasSize(3);
        Path previous = dir.resolve("cert.pem").toRealPath();

        for (String name : names()) {
            Files.setLastModifiedTime(dir.resolve(name), FileTime.fromMillis(0));
        }
        writer().publish(files("d"));

        assertThat(names()).filteredOn(name -> name.startsWith("issued-")).hasSize(2);
        assertThat(previous).hasContent("c");
        assertThat(dir.resolve("cert.pem")).hasContent("d");
    }

    @Test
    void concurrentWriters_shareOneKey_andAReaderAlwaysSeesMatchingFiles() throws IOException {
        writer().publish(files("first"));
        List<CompletableFuture<Object>> writers = Stream.of("a", "b", "c")
                .map(name -> CompletableFuture.<Object>supplyAsync(
                        () -> {
                            writer().createKey();
                            Object key = new EnrollmentDirectory(dir).key().getPublic();
                            for (int i = 0; i < 5; i++) {
                                writer().publish(files(name + i));
                            }
                            return key;
                        },
                        SharedThreads.INSTANCE))
                .toList();
        while (!writers.stream().allMatch(CompletableFuture::isDone)) {
            Path issued = dir.resolve(Files.readSymbolicLink(dir.resolve("current")));
            assertThat(Files.readString(issued.resolve("cert.pem")))
                    .isEqualTo(Files.readString(issued.resolve("enrollment.json")));
        }
        assertThat(writers.stream().map(CompletableFuture::join).distinct()).hasSize(1);
    }

    @Test
    void aFailedWrite_leavesNothingBehind() throws IOException {
        assertThatThrownBy(() -> writer().publish(Map.of("cert.pem", "a", "no/such/directory", "b")))
                .hasMessageContaining("cannot write to");
        assertThat(names()).isEmpty();
    }

    @Test
    void aDirectoryThatHasLostItsState_isNotEnrolledAgain() throws IOException {
        writer().publish(files("a"));
        assertThat(new EnrollmentDirectory(dir).foreignFile()).isEmpty();
        Files.delete(dir.resolve("current/enrollment.json"));
        assertThat(new EnrollmentDirectory(dir).isEnrolled()).isTrue();
        assertThatThrownBy(new EnrollmentDirectory(dir)::state).hasMessageContaining("enrollment.json is missing");
        Files.delete(dir.resolve("enrollment.json"));
        assertThat(new EnrollmentDirectory(dir).foreignFile()).contains(dir.resolve("cert.pem"));
    }
}
