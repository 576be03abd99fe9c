package io.rollcall.systemtests.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.EpochFile;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.server.app.init.Installation;
import io.rollcall.server.app.init.Ports;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.testing.RecordedFiles;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Uses the configuration, the credentials and the epoch files that each release's programs have written. No key is
 * checked in, so this build generates the keys, and the test puts them into the recorded files.
 */
class RecordedFilesIT {
    private final Map<String, Integer> ports = Map.of(
            "PORT", TestPorts.reserve(), "ENROLL PORT", TestPorts.reserve(), "CONSOLE PORT", TestPorts.reserve());

    @TempDir
    Path dir;

    @ParameterizedTest
    @MethodSource("io.rollcall.testing.RecordedFiles#all")
    void d4_aGatewayStartsWithTheRecordedConfiguration_andRenewsTheRecordedCredentials(RecordedFiles recorded)
            throws Exception {
        Path generated = dir.resolve("generated");
        new Installation(generated, List.of("localhost"), Ports.DEFAULT, "rollcall.dev", dir.resolve("unused"))
                .write(Clock.systemUTC(), new SecureRandom());
        Path config = copy(recorded, "config", generated);
        Files.createFile(Files.createDirectory(dir.resolve("data")).resolve("registry.db.create"));

        try (InProcessGateway _ = GatewayBuilder.in(dir)
                .certs(DevCerts.in(config))
                .options("--store=sqlite", "--host=localhost")
                .options("--port=" + ports.get("PORT"), "--console-port=" + ports.get("CONSOLE PORT"))
                .start()) {
            AdminCli admin = new AdminCli(config.resolve("admin.json"));
            for (String client : List.of("java", "python")) {
                String token = admin.ok("namespace create " + client + " --join-token")
                        .out()
                        .strip();
                asNode("enroll " + token, dir.resolve(client));
                Path credentials = copy(recorded, client + "-credentials", dir.resolve(client));
                String certificate = Files.readString(credentials.resolve("cert.pem"));

                asNode("node list", credentials);
                asNode("enroll", credentials);

                assertThat(credentials.resolve("cert.pem")).content().isNotEqualTo(certificate);
                asNode("node list", credentials);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("io.rollcall.testing.RecordedFiles#all")
    void d4_theRecordedEpochFiles_areRead(RecordedFiles recorded) throws IOException {
        for (String storage : List.of("python-storage", "ratis-storage")) {
            EpochFile file = EpochFile.in(copy(recorded, storage, dir));

            assertThat(file.epoch()).hasValue(1);
            assertThat(file.hasBeenReady()).isTrue();
        }
    }

    private static void asNode(String command, Path credentials) {
        AdminCli.Result result = AdminCli.run(command + " --timeout 1m", "--credentials=" + credentials);
        assertThat(result.exitCode()).as("%s", result).isZero();
    }

    /** Copies a recorded directory, with the secrets of the files of the same names in {@code secrets}. */
    private Path copy(RecordedFiles recorded, String name, Path secrets) throws IOException {
        return recorded.copy(name, dir.resolve(name), (file, placeholder) -> switch (placeholder) {
            case "PORT", "ENROLL PORT", "CONSOLE PORT" -> ports.get(placeholder).toString();
            case "DIRECTORY" -> dir.toString();
            case "ADMIN TOKEN" -> AdminCli.TOKEN.secret();
            case "ADMIN TOKEN SHA256" -> AdminCli.TOKEN.sha256();
            case "JWT", "MASTER KEY" -> read(secrets.resolve(file)).strip();
            default ->
                file.equals("admin.json")
                        ? read(secrets.resolve("ca.pem")).replace("\n", "\\n")
                        : RecordedFiles.pemBlock(read(secrets.resolve(file)), placeholder);
        });
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
