package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.admin.account.Accounts;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the one-time password that the console generates for its first administrator. Signing in with that password
 * only allows the user to choose a new one.
 */
@Tag("e2e")
class FirstAdministratorTest extends GatewayConsoleTest {
    private static final String NEW_PASSWORD = "correct horse battery";

    @Override
    void prepare() {
        // Leave the store empty, so that the console behaves as it does on its very first start.
    }

    private Path passwordFile() {
        return fixture.data.resolve("console-admin-password");
    }

    @Test
    void firstStart_writesAnOwnerOnlyPasswordFile_thatSurvivesARestart() throws Exception {
        String password = fixture.password();
        assertThat(fixture.console.passwordFile()).hasValue(passwordFile());
        assertThat(password).hasSize(24).doesNotContainAnyWhitespaces().doesNotContain("O", "0", "l", "1", "I");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(passwordFile())))
                .isEqualTo("rw-------");
        assertThat(store.content()).doesNotContain(password);

        restart();
        assertThat(fixture.password()).isEqualTo(password);
        assertThat(fixture.signedIn().get("/password").statusCode()).isEqualTo(200);
    }

    @Test
    @InCluster
    void oneTimePassword_grantsNoAccess_untilItIsChanged() throws Exception {
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));
        Browser browser = fixture.newBrowser();
        HttpResponse<String> response = browser.post(
                "/signin", Map.of("user", "admin", "password", fixture.password(), "next", "/namespaces/alpha"));
        assertThat(response.headers().firstValue("Location"))
                .hasValueSatisfying(location -> assertThat(location).endsWith("/password?next=%2Fnamespaces%2Falpha"));

        for (String path : ConsoleEndpoints.paths(fixture.console)) {
            if (path.startsWith("/assets")
                    || path.contains("*")
                    || path.equals("/password")
                    || path.equals("/signin")) {
                continue;
            }
            HttpResponse<String> refused =
                    browser.get(path.replace("{name}", "alpha").replaceAll("\\{\\w+}", "1"));
            assertThat(refused.body()).as(path).doesNotContain("alpha", "node_id", "10.0.0.1");
            if (path.startsWith("/api/")) {
                assertThat(refused.statusCode()).as(path).isEqualTo(401);
            }
        }
        assertThat(browser.get("/password").body()).doesNotContain("alpha");
        assertThat(browser.choosePassword("short").body()).contains("12 to 200 characters");
        assertThat(browser.choosePassword(fixture.password()).body())
                .contains("must differ from your one-time password");
        String before = browser.cookie();
        assertThat(browser.choosePassword(NEW_PASSWORD).statusCode()).isEqualTo(303);

        assertThat(browser.cookie()).isNotEqualTo(before);
        assertThat(browser.get("/namespaces/alpha").statusCode()).isEqualTo(200);
        assertThat(passwordFile()).doesNotExist();
        assertThat(fixture.console.passwordFile()).isEmpty();
        assertThat(fixture.audit.entries()).last().isEqualTo("action: admin from 127.0.0.1: change-password");
        assertThat(browser.get("/password").statusCode()).isEqualTo(303);
        browser.setCookie(before);
        assertThat(browser.get("/").statusCode()).isEqualTo(303);
    }

    @Test
    void emptyPasswordFile_doesNotResetThePassword() throws Exception {
        fixture.signedIn().choosePassword(NEW_PASSWORD);
        Files.createFile(passwordFile());
        restart();
        assertThat(passwordFile()).doesNotExist();
        assertThat(fixture.newBrowser().signIn(NEW_PASSWORD).statusCode()).isEqualTo(303);
    }

    @Test
    void aStalePasswordFile_isDeleted() throws Exception {
        stop();
        FakeRecordStore used = GatewayFixture.withAdministrator(new FakeRecordStore());
        Files.writeString(passwordFile(), "ABCDEFGHJKLMNPQRSTUVWXYZ\n");
        try (GatewayFixture restarted =
                new GatewayFixture(directory, GatewayFixture.changesOnlyTimings(200), used, new TestClock())) {
            assertThat(passwordFile()).doesNotExist();
            assertThat(restarted.newBrowser().signIn("ABCDEFGHJKLMNPQRSTUVWXYZ").statusCode())
                    .isEqualTo(401);
            assertThat(restarted.signedIn().get("/").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void oneTimePassword_expiresAfterADay_andARestartDoesNotReplaceIt() throws Exception {
        String expired = fixture.password();
        fixture.advanceTime(Duration.ofHours(23));
        restart();
        assertThat(fixture.newBrowser().signIn(expired).statusCode()).isEqualTo(303);
        fixture.advanceTime(Duration.ofHours(1));
        HttpResponse<String> refused = fixture.newBrowser().signIn(expired);
        assertThat(refused.statusCode()).isEqualTo(401);
        assertThat(refused.body()).contains("has expired", "rollcall-gateway reset-admin-password");

        restart();
        assertThat(fixture.newBrowser().signIn(expired).body()).contains("has expired");
    }

    @Test
    void gatewaysThatStartTogether_createOnlyOneAdministrator() throws Exception {
        String first = store.get(Kind.ACCOUNT, "admin");
        FakeRecordStore shared = new FakeRecordStore();
        shared.beforeNextCommit(() -> shared.put(Kind.ACCOUNT, "admin", first));
        Accounts second = new Accounts(
                shared,
                directory.resolve("second"),
                "localhost",
                Optional.empty(),
                new Tenants(),
                new SecureRandom(),
                new TestClock());
        assertThat(shared.get(Kind.ACCOUNT, "admin")).isEqualTo(first);
        assertThat(second.passwordFile()).isEmpty();
    }
}
