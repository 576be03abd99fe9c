package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.admin.Browser;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.base.system.Secrets;
import io.rollcall.systemtests.harness.AdminCli;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

@Tag("e2e")
class TokenExpiryIT {

    @Test
    void theCliAndTheConsole_warnBeforeAnApiTokenExpires(@TempDir Path dir) throws Exception {
        try (GatewayFixture fixture =
                GatewayFixture.with(dir, List.of("alpha"), Map.of("admin-token-sha256", AdminCli.TOKEN.sha256()))) {
            AdminCli cli =
                    AdminCli.create(dir, fixture.console.url(), fixture.certificates.chain(), AdminCli.TOKEN.secret());
            fixture.advanceTime(Duration.ofDays(335));
            assertThat(cli.ok("namespace list").err()).isEmpty();

            fixture.advanceTime(Duration.ofDays(2));

            assertThat(cli.ok("namespace list --json").err())
                    .startsWith("{\"warning\":")
                    .contains("expires at", "reset-admin-token");
            Browser admin = fixture.signedIn();
            assertThat(admin.get("/api-tokens").body()).contains("expires soon");
            await().untilAsserted(
                            () -> assertThat(admin.get("/").body()).contains("API token admin-", "reset-admin-token"));
            assertThat(fixture.signedIn("anna", "administrator", "alpha")
                            .get("/")
                            .body())
                    .contains("Overview")
                    .doesNotContain("API token admin-");

            fixture.advanceTime(Duration.ofDays(30));
            cli.assertFails("namespace list", 4, "has expired", "reset-admin-token");
        }
    }

    @Test
    void aProvisioningScript_renewsItsToken_unlessThatWasRevoked(@TempDir Path dir) throws Exception {
        try (GatewayFixture fixture =
                GatewayFixture.with(dir, List.of("alpha"), Map.of("admin-token-sha256", AdminCli.TOKEN.sha256()))) {
            AdminCli admin =
                    AdminCli.create(dir, fixture.console.url(), fixture.certificates.chain(), AdminCli.TOKEN.secret());
            Path file = dir.resolve("alpha.json");
            AdminCli tenant = new AdminCli(file);
            String script = "api-token create alpha-admin --namespace alpha --output " + file;
            admin.ok(script);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
            AdminCli copy = new AdminCli(Files.copy(file, dir.resolve("copy.json")));

            fixture.advanceTime(Duration.ofDays(80));
            assertThat(admin.ok(script).out()).contains("unchanged");
            fixture.advanceTime(Duration.ofDays(5));
            // The reply to a first attempt is lost, so its token is never used.
            String held = Secrets.fingerprint(
                    new ObjectMapper().readTree(file.toFile()).get("token").asString());
            new ApiClient(
                            HttpClient.newBuilder()
                                    .sslContext(fixture.certificates.tls())
                                    .build(),
                            fixture.console.url(),
                            AdminCli.TOKEN.secret())
                    .ok(
                            "POST /api-tokens",
                            "{'name': 'alpha-admin', 'role': 'administrator', 'namespaces': ['alpha'], 'renews': '"
                                    + held + "'}");
            assertThat(admin.ok(script).out()).contains("renewed");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-r-----");
            copy.ok("namespace show alpha");
            assertThat(admin.ok("api-token list").out()).containsOnlyOnce("alpha-admin");
            admin.assertFails(script.replace("alpha.json", "copy.json"), 1, "already exists");
            admin.assertFails(
                    script.replace(file.toString(), admin.adminFile().toString()), 1, "another name or other roles");

            for (int days : List.of(91, 150)) {
                fixture.advanceTime(Duration.ofDays(days));
                tenant.assertFails("namespace show alpha", 4, "repeat the 'rollcall api-token create' command");
                assertThat(admin.ok(script).out()).contains("renewed");
                tenant.ok("namespace show alpha");
            }

            admin.ok("api-token revoke alpha-admin --yes");
            admin.assertFails(script, 1, "was revoked by token/admin-", "delete " + file);
            Files.delete(file);
            admin.ok(script);
            tenant.ok("namespace show alpha");
        }
    }

    @Test
    void i2_aRevocation_alsoEndsTheRenewedToken_andIsRememberedAfterItsExpiry(@TempDir Path dir) throws Exception {
        try (GatewayFixture fixture =
                GatewayFixture.with(dir, List.of("alpha"), Map.of("admin-token-sha256", AdminCli.TOKEN.sha256()))) {
            AdminCli admin =
                    AdminCli.create(dir, fixture.console.url(), fixture.certificates.chain(), AdminCli.TOKEN.secret());
            Path file = dir.resolve("alpha.json");
            String script = "api-token create alpha-admin --namespace alpha --output " + file;
            admin.ok(script);
            AdminCli copy = new AdminCli(Files.copy(file, dir.resolve("copy.json")));
            fixture.advanceTime(Duration.ofDays(85));
            admin.ok(script);

            admin.ok("api-token revoke alpha-admin --yes");

            copy.assertFails("namespace show alpha", 4, "was revoked");
            new AdminCli(file).assertFails("namespace show alpha", 4, "was revoked");
            fixture.advanceTime(Duration.ofDays(250));
            admin.ok("api-token create other --namespace alpha --output " + dir.resolve("other.json"));
            admin.assertFails(script, 1, "was revoked by");
        }
    }
}
