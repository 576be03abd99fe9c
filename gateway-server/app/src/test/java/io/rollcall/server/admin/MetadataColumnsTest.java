package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the columns that the node table has for metadata. */
@Tag("e2e")
class MetadataColumnsTest extends GatewayConsoleTest {
    private static final String PAGE = "/namespaces/alpha";

    private Browser browser;

    @BeforeEach
    void signIn() throws IOException {
        browser = fixture.signedIn();
    }

    @Test
    void differingKeys_becomeColumns_numericFirst_andSharedOnesAreShownOnce() {
        register(
                3,
                id -> Map.of(
                        "a-host",
                        "h" + id,
                        "b-phase",
                        "p" + id % 2,
                        "c-gpu",
                        "g" + id % 2,
                        "loss",
                        "0." + id,
                        "step",
                        id % 2 + "0",
                        "model",
                        "resnet",
                        "rollcall.message",
                        "own-" + id));

        String page = browser.get(PAGE).body();

        assertThat(matches(page, "id=\"by-metadata-\\d\"[^>]*>([^<]*)"))
                .containsExactly("loss", "step", "a-host", "b-phase");
        assertThat(page).containsOnlyOnce("resnet").containsOnlyOnce(">voter<").doesNotContain("rollcall.message");
        assertThat(page).containsSubsequence("c-gpu</span> g1", "Same in all rows", ">voter<", "model</span> resnet");
    }

    @Test
    void oneClick_findsTheHighestValueOfAllPages_andTheLinksKeepTheColumns() {
        register(110, id -> Map.of("loss", id == 107 ? "12.5" : "9." + id));

        String link = matches(browser.get(PAGE).body(), "id=\"by-metadata-0\" href=\"([^\"]*)")
                .getFirst();
        String sorted = browser.get(PAGE + link.replace("&amp;", "&")).body();

        assertThat(matches(sorted, "<tr data-node-id=\"(\\d+)")).hasSize(100).startsWith("107", "99");
        assertThat(sorted).contains("?order=metadata&amp;key=loss&amp;descending=true&amp;page=2&amp;column=loss");
        assertThat(browser.get("/api/v1/namespaces/alpha/nodes.csv?order=metadata&key=loss&descending=true")
                        .body())
                .containsPattern("\\A[^\\n]*\\n107,");
    }

    @Test
    void keysAndValues_stayText_andWithinTheLimits() {
        register(2, id -> Map.of("<i>k", "<b>" + id + "x".repeat(200), "long".repeat(21), "v" + id));

        String page = browser.get(PAGE).body();

        assertThat(page)
                .contains("&lt;i&gt;k", "&lt;b&gt;1xxx", "column=%3Ci%3Ek")
                .doesNotContain("<i>k<", "<b>", "x".repeat(65), "by-metadata-1");
        assertThat(browser.get(PAGE + "?column=a&column=b&column=c&column=d&column=e")
                        .body())
                .contains("at most 4 metadata keys");
        assertThat(browser.get(PAGE + "?order=metadata").body()).contains("key: missing");
    }

    private void register(int count, IntFunction<Map<String, String>> metadata) {
        fixture.register(
                "alpha",
                1,
                IntStream.rangeClosed(1, count)
                        .mapToObj(id -> TestNode.node(id, metadata.apply(id)))
                        .toList());
    }

    private static List<String> matches(String page, String regex) {
        return Pattern.compile(regex)
                .matcher(page)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
