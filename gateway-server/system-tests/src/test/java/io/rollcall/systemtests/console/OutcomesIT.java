package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.admin.TestEnrollment;
import java.io.Closeable;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks over a slow link that what the console says about a submitted form is true, and that its advice works. */
class OutcomesIT extends ChromiumIT {
    private static final String SETTINGS = "/namespaces/shop/settings";

    private Page page;

    @Override
    GatewayFixture startGateway() throws Exception {
        return GatewayFixture.with(directory, NAMESPACES, TestEnrollment.options(directory));
    }

    @BeforeEach
    void editTheSettings() throws IOException {
        new TestEnrollment(fixture).create("shop");
        page = open(ColorScheme.DARK, 390, SETTINGS);
        addLatency(page);
        timeout().fill("50s");
    }

    private Locator timeout() {
        return page.locator("[name=node-timeout]");
    }

    private void save() {
        page.getByText("Save settings").click();
    }

    private void assertSaved() {
        assertThat(page.locator("#saved")).isVisible();
        assertThat(timeout()).hasValue("50s");
    }

    @Test
    void theMessageOfSuccess_neverStandsAboveUnsavedValues() {
        save();
        assertSaved();
        page.waitForLoadState();

        timeout().fill("55s");
        assertThat(page.locator("#saved")).isHidden();
        page.navigate(url("/events"));
        page.goBack();

        assertThat(timeout()).hasValue("50s");
        assertThat(page.locator("#saved")).isHidden();
    }

    @Test
    void aFormWithoutASession_saysSo_andReturnsAfterTheSignIn() throws IOException {
        fixture.signedIn("anna", "administrator", "shop");
        togglePause(page); // A refresh would otherwise notice the end of the session first.
        page.context().clearCookies();

        save();

        assertThat(page.locator(".refusal")).containsText("Nothing was changed, because your session had ended");
        page.fill("#user", "anna");
        page.fill("#password", "the password of anna");
        page.locator("#password").press("Enter");
        assertThat(timeout()).hasValue("15s");
    }

    @Test
    void aFormThatChangedNothing_isSentAgainByAReload() throws IOException {
        Closeable failure = fixture.failAuditLog();
        try (failure) {
            save();
            assertThat(page.getByTestId("error")).containsText("Nothing was changed");
        }

        await().untilAsserted(() -> {
            page.reload();
            assertThat(page.locator("#saved").count()).isOne();
        });
        assertSaved();
    }

    @Test
    void aFormOfAnEarlierSession_linksToOneThatWorks() throws IOException {
        ConsoleBrowser.useSession(
                page, url(""), fixture.signedIn("anna", "administrator", "shop").cookie());

        save();

        assertThat(page.locator(".refusal")).containsText("before you last signed in or changed your password");
        ConsoleBrowser.screenshot(page, "outdated-form");
        page.click("#reopen");
        timeout().fill("50s");
        save();
        assertSaved();
    }
}
