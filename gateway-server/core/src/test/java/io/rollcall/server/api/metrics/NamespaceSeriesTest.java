package io.rollcall.server.api.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.TestTicker;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NamespaceSeriesTest {
    private static final String ALL = """
            # HELP alarm Mentions {namespace="ml-a"}.
            # TYPE alarm gauge
            alarm{namespace="gateway"} 1
            alarm{namespace="ml-ab"} 1
            alarm{other_namespace="ml-a"} 1
            alarm{detail=",namespace=\\"ml-a\\"",namespace="ml-ab"} 1
            # TYPE calls counter
            calls 7
            # HELP nodes The nodes.
            # TYPE nodes gauge
            nodes{kind="x",namespace="ml-a"} 1
            nodes{kind="x",namespace="ml-ab"} 2
            nodes{kind="y",namespace="ml-a"} 3
            """;

    private final TestTicker ticker = new TestTicker();
    private Map<String, String> ids = Map.of("ml-a", "1", "ml-ab", "2");
    private int collections;
    private final NamespaceSeries series = new NamespaceSeries(this::collect, () -> ids, ticker);

    private String collect() {
        collections++;
        return ALL;
    }

    @Test
    void i1_aUser_getsOnlyTheSeriesAndHeadersOfItsNamespaces() {
        assertThat(series.scrape("ml-a"::equals)).isEqualTo("""
                # HELP nodes The nodes.
                # TYPE nodes gauge
                nodes{kind="x",namespace="ml-a"} 1
                nodes{kind="y",namespace="ml-a"} 3
                """);
        assertThat(series.scrape("gateway"::equals)).isEmpty();
    }

    @Test
    void i1_aReusedName_getsNoSeriesOfTheDeletedNamespace() {
        assertThat(series.scrape("ml-a"::equals)).isNotEmpty();
        ids = Map.of("ml-a", "3");
        assertThat(series.scrape("ml-a"::equals)).isEmpty();
        ticker.advance(NamespaceSeries.MAX_AGE);
        assertThat(series.scrape("ml-a"::equals)).isNotEmpty();
    }

    @Test
    void i4_allUsers_shareOneCollectionPerSecond() {
        series.scrape("ml-a"::equals);
        series.scrape("ml-ab"::equals);
        assertThat(series.scrapeAll()).isEqualTo(ALL);
        assertThat(collections).isOne();
        ticker.advance(NamespaceSeries.MAX_AGE);
        series.scrape("ml-a"::equals);
        assertThat(collections).isEqualTo(2);
    }
}
