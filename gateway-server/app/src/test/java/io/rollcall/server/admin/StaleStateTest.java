package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.web.live.LiveTimings;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console of a gateway that has lost contact with etcd. */
class StaleStateTest {
    private static final String BANNER = "lost contact with etcd 12 s ago";

    private static GatewayFixture fixture;
    private static Browser browser;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        fixture = new GatewayFixture(directory, LiveTimings.defaults());
        browser = fixture.signedIn();
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    @BeforeEach
    void becomeStale() {
        fixture.gateway.freshness.age = Duration.ofMillis(12_400);
        fixture.gateway.freshness.isBehind = false;
    }

    @Test
    void r2_everyKindOfPage_showsABanner_untilTheStateIsCurrent() {
        List<String> paths = List.of("/", "/account", "/no-such-page");
        assertThat(paths)
                .allSatisfy(path -> assertThat(browser.get(path).body()).contains(BANNER));
        assertThat(fixture.newBrowser().get("/signin").body()).contains(BANNER);

        fixture.gateway.freshness.age = Duration.ZERO;

        assertThat(paths)
                .allSatisfy(path -> assertThat(browser.get(path).body()).doesNotContain("Stale data"));
    }

    @Test
    void r2_anOpenPageWithoutNodes_refreshesItsBanner() throws Exception {
        try (Browser.Stream stream = browser.events("/api/v1/events")) {
            fixture.advanceTickerUntil(
                    LiveTimings.defaults().ageRefreshInterval(),
                    () -> stream.lines().contains("event: age"));

            assertThat(browser.get("/", "Rollcall-Refresh", "true").body()).contains(BANNER);
        }
    }

    @Test
    void r2_viewingAPage_doesNotWaitForTheStore() {
        AtomicBoolean wasStoreCalled = new AtomicBoolean();
        fixture.store.beforeNextCommit(() -> wasStoreCalled.set(true));
        fixture.advanceTime(Duration.ofMinutes(2)); // The next request updates the session's last-use time.

        assertThat(browser.get("/").statusCode()).isEqualTo(200);
        assertThat(wasStoreCalled).isFalse();
    }

    @Test
    void i2_whileTheGatewayIsBehind_openPagesAreReplacedWithAnErrorPage() throws Exception {
        try (Browser.Stream stream = browser.events("/api/v1/events")) {
            fixture.gateway.freshness.isBehind = true;

            await().until(stream::isClosed);
        }
        assertThat(browser.get("/", "Rollcall-Refresh", "true").headers().firstValue("Rollcall-Reload"))
                .hasValue("true");
        HttpResponse<String> page = browser.get("/");
        assertThat(page.statusCode()).isEqualTo(503);
        assertThat(page.body()).contains("Use the console of another gateway");
        String styleSheet = page.body().replaceAll("(?s).*\"(/assets/[^\"]+\\.css)\".*", "$1");
        assertThat(browser.get(styleSheet).statusCode()).isEqualTo(200);
    }
}
