package io.rollcall.systemtests.console;

import com.google.gson.JsonParser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.admin.GatewayFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base class for browser tests. Each test gets a Chromium tab and a new gateway. */
@Tag("browser")
@Tag("e2e")
abstract class ChromiumIT {
    static final List<String> NAMESPACES = List.of("alpha", "orders-raft", "vision-train");
    static final boolean ALL = Boolean.getBoolean("rollcall.all");

    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    @TempDir
    Path directory;

    GatewayFixture fixture;

    @BeforeEach
    void start() throws Exception {
        fixture = startGateway();
    }

    GatewayFixture startGateway() throws Exception {
        return GatewayFixture.with(directory, NAMESPACES, Map.of("quota-nodes", "10"));
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    /** Returns a blank browser tab that already has a session cookie for the administrator. */
    Page signedIn(ColorScheme scheme, int width) throws IOException {
        Page page = BROWSER.tab(scheme, width);
        ConsoleBrowser.useSession(page, url(""), fixture.newSession());
        return page;
    }

    /** Opens a page as the administrator. */
    Page open(ColorScheme scheme, int width, String path) throws IOException {
        Page page = signedIn(scheme, width);
        page.navigate(url(path));
        return page;
    }

    String url(String path) {
        return "https://localhost:" + fixture.console.port() + path;
    }

    static void addLatency(Page page) {
        var session = page.context().newCDPSession(page);
        session.send("Network.enable");
        session.send(
                "Network.emulateNetworkConditions", JsonParser.parseString("""
                {"offline": false, "latency": 300, "downloadThroughput": -1, "uploadThroughput": -1}""").getAsJsonObject());
    }

    static void openAllSections(Page page) {
        page.evaluate("document.querySelectorAll('main details').forEach(section => section.open = true)");
    }

    static void togglePause(Page page) {
        page.locator("#pause:not([hidden])").dispatchEvent("click");
    }
}
