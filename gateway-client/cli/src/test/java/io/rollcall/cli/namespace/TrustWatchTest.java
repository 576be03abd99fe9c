package io.rollcall.cli.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.admin.NamespaceTypes.NamespaceChange;
import io.rollcall.cli.output.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrustWatchTest {
    private static final String YAML =
            "namespaces: {alpha: {crl: a.pem}, beta: {jwks: 'https://issuer.example', jwks-ca: b.pem}}";

    private final List<String> events = new ArrayList<>();
    private final TrustWatch watch = new TrustWatch(this::send, events::add);
    private int exitCode = ExitCode.OK;

    @TempDir
    private Path dir;

    @BeforeEach
    void mountAVolume() throws IOException {
        swapVolume("1");
        for (String name : List.of("all.yaml", "a.pem", "b.pem")) {
            Files.createSymbolicLink(dir.resolve(name), Path.of("..data", name));
        }
        assertThat(poll(2)).containsExactly("alpha 1", "beta constant");
    }

    /** Replaces all files as the kubelet does. */
    private void swapVolume(String crl) throws IOException {
        Path version = Files.createTempDirectory(dir, "..version");
        Files.writeString(version.resolve("all.yaml"), YAML);
        Files.writeString(version.resolve("a.pem"), crl);
        Files.writeString(version.resolve("b.pem"), "constant");
        Path link = Files.createSymbolicLink(dir.resolve("..next"), version);
        Files.move(link, dir.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }

    private int send(String name, NamespaceChange request) {
        for (String file : request.files().values()) {
            events.add(name + " " + new String(Base64.getDecoder().decode(file), StandardCharsets.UTF_8));
        }
        return exitCode;
    }

    private List<String> poll(int times) {
        events.clear();
        for (int i = 0; i < times; i++) {
            watch.poll(dir.resolve("all.yaml"));
        }
        return events;
    }

    @Test
    void aSwappedVolume_sendsOnlyTheChangedNamespace_once() throws IOException {
        swapVolume("2");
        assertThat(poll(70)).containsExactly("alpha 2");
    }

    @Test
    void aFileThatIsStillChanging_isNotSent() throws IOException {
        for (String content : List.of("", "wh", "whole")) {
            Files.writeString(dir.resolve("a.pem"), content);
            assertThat(poll(1)).isEmpty();
        }
        assertThat(poll(1)).containsExactly("alpha whole");
    }

    @Test
    void aMissingFile_isReportedOnce_andStopsNoOtherNamespace() throws IOException {
        Files.delete(dir.resolve("a.pem"));
        assertThat(poll(3)).singleElement().asString().contains("namespace alpha: cannot read", "a.pem");
        Files.writeString(dir.resolve("b.pem"), "2");
        assertThat(poll(2)).containsExactly("beta 2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                           | namespaces: missing
            namespaces: {alpha: {        | invalid YAML
            namespaces: {a: {}, a: {}}   | line 1, column 21: duplicate key
            namespaces: {a: {crl: .}}    | not a regular file
            """)
    void anInvalidFile_isReportedEachTimeThatItAppears(String yaml, String error) throws IOException {
        for (String crl : List.of("2", "3")) {
            Files.writeString(dir.resolve("all.yaml"), yaml);
            assertThat(poll(3)).singleElement().asString().contains(error);
            swapVolume(crl);
            assertThat(poll(2)).contains("alpha " + crl);
        }
    }

    @ParameterizedTest
    @CsvSource({ExitCode.UNREACHABLE + ",5", ExitCode.CREDENTIALS + ",5", ExitCode.NOT_FOUND + ",60"})
    void aFailure_isRetriedLater_butDelaysNoNewContent(int failure, int delay) throws IOException {
        exitCode = failure;
        swapVolume("2");
        assertThat(poll(2)).containsExactly("alpha 2");
        assertThat(poll(delay - 1)).isEmpty();
        assertThat(poll(1)).containsExactly("alpha 2");
        swapVolume("3");
        assertThat(poll(2)).containsExactly("alpha 3");
    }
}
