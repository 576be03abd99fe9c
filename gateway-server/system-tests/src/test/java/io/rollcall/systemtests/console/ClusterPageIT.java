package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.FilePayload;
import io.rollcall.server.admin.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests a cluster's timeline and metadata columns, and the forms for an external CA, in Chromium. */
class ClusterPageIT extends ChromiumIT {

    @Test
    void fiveNodes_theLeader_andTheTimeline_areOnTheFirstScreen_andTheTimelineGivesItsFigures() throws IOException {
        fixture.register("vision-train", 7, SampleNodes.nodes(1, 4, 0));
        fixture.gateway.sample(6);
        fixture.join("vision-train", TestNode.node(5));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/vision-train");
        for (String selector : List.of("#leader", "#node-5", "[data-testid=timeline]", ".ring")) {
            assertThat(page.locator(selector)).isInViewport(new IsInViewportOptions().setRatio(0.99));
        }
        Locator readout = page.locator("#timeline-readout");

        page.locator("#timeline-plot").hover();
        assertThat(readout).containsText("UTC · 4 ready, 0 failed");
        page.locator("#timeline-plot").press("End");
        assertThat(readout).containsText(Pattern.compile("5 ready, 0 failed · Leader: node \\d, term 7"));

        fixture.join("vision-train", TestNode.node(6));
        assertThat(readout).containsText("6 ready");
        page.keyboard().press("Home");
        assertThat(readout).containsText("4 ready");
        PageChecks.check(page, "timeline");
        assertThat(BROWSER.errors()).isEmpty();
    }

    @Test
    void metadataColumns_stayWhileThePageIsOpen() throws IOException {
        fixture.register(
                "alpha", 1, List.of(TestNode.node(1, Map.of("phase", "a")), TestNode.node(2, Map.of("phase", "b"))));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/alpha");
        Locator headers = page.locator("[id^=by-metadata]");

        fixture.register("alpha", 1, List.of(TestNode.node(2, Map.of("phase", "a", "loss", "0.25"))));

        assertThat(page.locator("tr[data-node-id='2']")).containsText("loss 0.25");
        assertThat(headers).hasText(new String[] {"phase"});
        page.reload();
        assertThat(headers).hasText(new String[] {"loss"});
    }

    @Test
    void aFileChooser_fillsTheTextArea_alsoFromDer() throws Exception {
        Path alpha = fixture.certs.dir().resolve("alpha");
        byte[] der = Base64.getMimeDecoder()
                .decode(Files.readString(alpha.resolve("crl.pem")).replaceAll("-----[^-]+-----", ""));
        Page page = signedIn(ColorScheme.LIGHT, 1440);
        page.navigate(url("/create-namespace/external"));

        page.locator("#name").fill("shop");
        page.getByLabel("Database").check();
        page.locator("#issuer").fill("https://shop.example");
        page.locator("[data-fills=trust-bundle]").setInputFiles(alpha.resolve("ca.pem"));
        page.locator("[data-fills=jwks]").setInputFiles(alpha.resolve("jwks.json"));
        page.locator("[data-fills=crl]").setInputFiles(new FilePayload("ca.crl", "application/pkix-crl", der));
        assertThat(page.locator("#crl")).hasValue(Pattern.compile("^-----BEGIN X509 CRL"));
        page.locator("form.form button").click();

        assertThat(page.getByTestId("claims")).containsText("https://shop.example");
        page.navigate(url("/namespaces/shop/settings"));
        assertThat(page.getByTestId("trust")).containsText("1 revoked certificate");
    }

    @Test
    void theExport_hasTheFilteredEvents() throws IOException {
        fixture.register("alpha", 1, SampleNodes.nodes(1, 2, 0));
        fixture.register("orders-raft", 1, SampleNodes.nodes(1, 2, 0));
        fixture.awaitAnnounced();
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/alpha/events");

        Download export = page.waitForDownload(() -> page.click("#export"));

        assertThat(export.suggestedFilename()).isEqualTo("events.json");
        assertThat(Files.readString(export.path()))
                .contains("\"namespace\":\"alpha\"")
                .doesNotContain("orders-raft");
    }
}
