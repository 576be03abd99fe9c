package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.store.backup.BackupStamp;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests how the console shows the last backup. */
class BackupPagesTest extends GatewayConsoleTest {
    @Test
    void theOverview_showsTheAgeOfTheStamp_toThoseWhoSeeAllNamespaces() throws IOException {
        Browser admin = fixture.signedIn();
        assertThat(admin.get("/").body())
                .contains("Last backup: none.", "How to back up")
                .doesNotContain("Overdue");

        stamp(Duration.ofHours(35).plusMinutes(20));
        assertThat(admin.get("/").body()).contains("Last backup: 35 h ago.").doesNotContain("Overdue");

        stamp(Duration.ofHours(37));
        assertThat(admin.get("/").body()).contains("<h2>Last backup</h2>", "37 h ago", "Overdue");
        assertThat(admin.get("/security").body()).contains("37 h ago", "--data-dir " + fixture.data, "master key");

        Files.writeString(fixture.data.resolve("last-backup"), "yesterday");
        assertThat(admin.get("/").body()).contains("<h2>Last backup</h2>", ">unknown<");

        Browser tenant = fixture.signedIn("anna", "administrator", "alpha");
        assertThat(tenant.get("/").body()).doesNotContainIgnoringCase("backup");
        assertThat(tenant.get("/security").body()).doesNotContainIgnoringCase("backup");
        assertThat(tenant.get("/events").body()).doesNotContain(fixture.data.toString());
    }

    private void stamp(Duration age) throws IOException {
        new BackupStamp(fixture.data).write(fixture.gateway.clock.instant().minus(age));
    }
}
