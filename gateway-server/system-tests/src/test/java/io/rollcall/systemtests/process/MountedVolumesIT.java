package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the gateway with a Secret and a data volume that are laid out as Kubernetes mounts them. */
@Tag("etcd")
@Tag("e2e")
class MountedVolumesIT {
    private static final String FIRST_TOKEN = "0123456789abcdef".repeat(2);
    private static final String SECOND_TOKEN = "Zm9v+/".repeat(7) + "==";

    @TempDir
    private Path dir;

    /** Writes a new version of the Secret, and then switches the {@code ..data} link to it, as the kubelet does. */
    private void mountSecret(String password, String token) throws IOException {
        Path secret = Files.createDirectories(dir.resolve("secret"));
        Path version = Files.createTempDirectory(secret, "..version");
        for (Map.Entry<String, String> key :
                Map.of("password", password, "token", token).entrySet()) {
            Path file = Files.writeString(version.resolve(key.getKey()), key.getValue() + "\n");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
            if (!Files.isSymbolicLink(secret.resolve(key.getKey()))) {
                Files.createSymbolicLink(secret.resolve(key.getKey()), Path.of("..data", key.getKey()));
            }
        }
        Path link = Files.createSymbolicLink(secret.resolve("..data_tmp"), version.getFileName());
        Files.move(link, secret.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }

    private List<Path> dataFiles() throws IOException {
        try (Stream<Path> files = Files.walk(dir.resolve("data"))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    /** Gives the volume to the pod's {@code fsGroup}, which the kubelet repeats at every mount. */
    private void mountVolume() throws IOException {
        Files.createDirectories(dir.resolve("data/lost+found"));
        Files.setAttribute(dir.resolve("data"), "unix:mode", Integer.parseInt("2775", 8));
        for (Path file : dataFiles()) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw----"));
        }
    }

    private InProcessGateway start() throws IOException {
        mountVolume();
        return GatewayBuilder.in(dir)
                .options("--console-admin-password-file=" + dir.resolve("secret/password"))
                .options("--metrics-token-file=" + dir.resolve("secret/token"))
                .start();
    }

    private static int scrape(InProcessGateway gateway, String token) throws Exception {
        return new ConsoleHttp(gateway)
                .get("/metrics", HttpResponse.BodyHandlers.discarding(), "Authorization", "Bearer " + token)
                .statusCode();
    }

    @Test
    void thePasswordAppliesOnce_theTokenFollowsItsFile_andNeitherIsWrittenAnywhere() throws Exception {
        mountSecret(ConsoleHttp.PASSWORD, FIRST_TOKEN);
        try (InProcessGateway gateway = start()) {
            assertThat(scrape(gateway, FIRST_TOKEN)).isEqualTo(200);
            assertThat(gateway.log()).noneMatch(line -> line.contains("accessible to other users"));

            mountSecret("a changed password", "too-short");
            gateway.sendSighup();
            gateway.awaitLogged("the new metrics token cannot be used; the previous token remains valid");
            assertThat(scrape(gateway, FIRST_TOKEN)).isEqualTo(200);

            mountSecret("a changed password", SECOND_TOKEN);
            gateway.awaitLogged("alarm cleared (was: the new metrics token cannot be used)");
            assertThat(scrape(gateway, SECOND_TOKEN)).isEqualTo(200);
            assertThat(scrape(gateway, FIRST_TOKEN)).isEqualTo(401);
            assertThat(gateway.log().toString())
                    .doesNotContain(ConsoleHttp.PASSWORD, FIRST_TOKEN, SECOND_TOKEN, "too-short");
        }
        for (Path file : dataFiles()) {
            assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .doesNotContain(ConsoleHttp.PASSWORD, FIRST_TOKEN, SECOND_TOKEN);
        }
        assertThat(dir.resolve("data/metrics-token")).doesNotExist();
        try (InProcessGateway gateway = start()) {
            ConsoleHttp console = new ConsoleHttp(gateway);
            assertThat(console.signIn("admin", ConsoleHttp.PASSWORD)).isEqualTo(303);
            assertThat(console.page("/accounts")).contains("admin");
            assertThat(gateway.log()).noneMatch(line -> line.contains("accessible to other users"));
        }
    }
}
