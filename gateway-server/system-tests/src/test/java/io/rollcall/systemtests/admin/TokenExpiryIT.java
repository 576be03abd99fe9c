package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.admin.Browser;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.systemtests.harness.AdminCli;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
