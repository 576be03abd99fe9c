package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.cli.output.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a command which runs as root refuses another user's paths. {@code RootIT} checks that the commands which
 * the refusals suggest do work.
 */
@Tag("e2e")
class RootRefusalTest {
    private static final String JOIN_TOKEN = "rollcall1.YQ.alpha." + "p".repeat(43) + ".abcdefghijkl." + "s".repeat(43);

    @TempDir
    private Path dir;

    /** The directory "mounted" is a volume that belongs to root, but that another user's member has used. */
    @BeforeEach
    void createFiles() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "giving files to another user needs root");
        UserPrincipal nobody =
                dir.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
        Files.setOwner(Files.createDirectory(dir.resolve("theirs")), nobody);
        Files.createFile(dir.resolve("theirs/file"));
        Files.createDirectory(dir.resolve("mounted"));
        Files.setOwner(Files.createFile(dir.resolve("mounted/rollcall-lock")), nobody);
        Files.writeString(dir.resolve("admin.json"), "{\"url\": \"https://localhost:1\", \"token\": \"unused\"}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status --credentials @theirs",
                "doctor --credentials @theirs",
                "enroll --credentials @theirs --keep",
                "register --address localhost:1 --credentials @theirs",
                "node list --target localhost:1 --credentials @theirs",
                "node list --credentials @roots --cert @theirs/file",
                "node list --credentials @roots --key-file @theirs/file",
                "node list --credentials @roots --cacert @theirs/file",
                "node list --credentials @roots --token-file @theirs/file",
                "node watch --credentials @theirs",
                "node evict 1 --yes --credentials @theirs",
                "cluster leader --credentials @theirs",
                "cluster report-leader 1 --term 1 --credentials @theirs",
                "cluster reset --reason test --yes --credentials @theirs",
                "xds bootstrap --credentials @theirs",
                "xds relay --listen 0 --credentials @theirs",
                "xds status --credentials @theirs",
                "status alpha --admin @theirs/file",
                "namespace list --admin @theirs/file",
                "join-token create alpha --admin @theirs/file",
                "api-token create ci --all-namespaces --admin @admin.json --output @theirs/new",
                "volume client-files @theirs @new",
                "volume client-files @mounted @new",
                "volume client-files @roots @theirs/new",
                "volume recover @theirs --yes",
                "volume rejoin @theirs --yes",
                "volume rejoin @mounted --yes"
            })
    void aCommand_isRefused_andRepeatedForTheOwner(String command) throws IOException {
        assertRefused(command, command);
    }

    @ParameterizedTest
    @CsvSource({
        "enroll --credentials @theirs/new, damaged-token, JOIN-TOKEN",
        "join-token revoke --admin @theirs/file alpha, REAL-TOKEN, JOIN-TOKEN",
        "run --address :1 --credentials @theirs, --check secret -- true -psecret, --check CMD -- COMMAND",
        "run --address :1 --credentials @roots --volume @theirs, --check=secret true, --check=CMD COMMAND"
    })
    void aSecret_isNotRepeated(String command, String secret, String shown) throws IOException {
        assertRefused(command + " " + secret.replace("REAL-TOKEN", JOIN_TOKEN), command + " " + shown);
    }

    private void assertRefused(String command, String advice) throws IOException {
        List<Path> before = tree();
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);

        int exitCode = Main.run(writer, writer, command.replace("@", dir + "/").split(" "));

        assertThat(output.toString().strip())
                .hasLineCount(1)
                .contains("belongs to user nobody")
                .endsWith(": runuser -u nobody -- rollcall " + advice.replace("@", dir + "/"));
        assertThat(exitCode).isEqualTo(ExitCode.USAGE);
        assertThat(tree()).isEqualTo(before);
    }

    private List<Path> tree() throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            return files.sorted().toList();
        }
    }
}
