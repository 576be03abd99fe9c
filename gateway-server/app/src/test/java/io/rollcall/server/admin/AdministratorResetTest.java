package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.account.ResetRequest;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the gateway's side of {@code rollcall-gateway reset-admin-password}. */
@Tag("e2e")
class AdministratorResetTest extends GatewayConsoleTest {
    private static final String NEW_PASSWORD = "correct horse battery";

    private ResetRequest request() {
        return new ResetRequest(fixture.data);
    }

    private String reset() throws IOException {
        String password = request().submit(new SecureRandom());
        Waiting.await().until(() -> !request().isPending());
        return password;
    }

    private void assertGrantsFullAccess(String oneTimePassword) throws Exception {
        Browser browser = fixture.newBrowser();
        assertThat(browser.signIn(oneTimePassword).statusCode()).isEqualTo(303);
        assertThat(browser.choosePassword(NEW_PASSWORD).statusCode()).isEqualTo(303);
        assertThat(browser.get("/accounts").statusCode()).isEqualTo(200);
    }

    @Test
    void aReset_endsTheSessions_liftsALockout_andIsAudited() throws Exception {
        Browser before = fixture.signedIn();
        for (int i = 0; i < 5; i++) {
            fixture.newBrowser().signIn("wrong");
        }

        String password = reset();

        assertThat(request().failure()).isEmpty();
        assertThat(fixture.audit.entries())
                .containsOnlyOnce(
                        "action: (command line) from : reset-password admin: administrator of all namespaces");
        assertThat(before.get("/").statusCode()).isEqualTo(303);
        assertThat(fixture.newBrowser().signIn("wrong").statusCode())
                .as("guessing is still limited")
                .isEqualTo(429);
        assertGrantsFullAccess(password);
    }

    @Test
    void aDemotedAdministrator_getsFullAccess_andARemovedOneIsCreatedAtTheNextStart() throws Exception {
        GatewayFixture.issue(fixture.signedIn(), "/accounts", Map.of("user", "anna"), "viewer");
        store.put(Kind.ACCOUNT, "admin", store.get(Kind.ACCOUNT, "anna").replace("anna", "admin"));
        restart();
        assertGrantsFullAccess(reset());

        store.commit(List.of(new Change(Kind.ACCOUNT, "admin", store.get(Kind.ACCOUNT, "admin"), null)));
        String password = request().submit(new SecureRandom());
        restart();
        assertGrantsFullAccess(password);
    }

    @Test
    void aResetThatCannotBeAuditedOrStored_changesNothing_andReportsTheReason() throws Exception {
        String account = store.get(Kind.ACCOUNT, "admin");
        fixture.audit.setFailing(true);
        reset();
        assertThat(request().failure().orElseThrow()).startsWith("the audit log cannot be written: ");

        fixture.audit.setFailing(false);
        store.setFailing(true);
        reset();
        assertThat(request().failure().orElseThrow()).startsWith("the store did not confirm the change");
        assertThat(fixture.audit.entries())
                .last()
                .asString()
                .startsWith("action unconfirmed: ")
                .endsWith("reset-password: FAILED");
        assertThat(store.get(Kind.ACCOUNT, "admin")).isEqualTo(account);

        store.setFailing(false);
        String password = reset();
        assertThat(request().failure()).isEmpty();
        fixture.advanceTime(Duration.ofHours(24));
        assertThat(fixture.newBrowser().signIn(password).body()).contains("has expired");
    }
}
