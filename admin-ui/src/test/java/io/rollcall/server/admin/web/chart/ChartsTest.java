package io.rollcall.server.admin.web.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.admin.view.Samples;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/**
 * Tests how values are positioned on charts. The time axis in these tests spans five minutes. At one sample every ten
 * seconds, the axis holds 30 samples.
 */
class ChartsTest {
    private static final Instant NOON = Instant.parse("2026-11-01T12:00:00Z");
    private static final Duration TEN_SECONDS = Duration.ofSeconds(10);
    private final TimeAxis axis = new TimeAxis(NOON.minusSeconds(300), NOON);

    @Test
    void samples_arePlacedByTime_andOtherSlotsAreGaps() {
        Samples placed = axis.align(Samples.of(7, 8, 9), NOON.minusSeconds(14), TEN_SECONDS);
        assertThat(placed.size()).isEqualTo(30);
        assertThat(placed.get(25)).isEqualTo(-1);
        assertThat(placed.get(26)).isEqualTo(7);
        assertThat(placed.get(28)).isEqualTo(9);
        assertThat(placed.get(29)).isEqualTo(-1);
        assertThat(axis.align(Samples.of(new int[360]), NOON, TEN_SECONDS).get(0))
                .isZero();
    }

    @Test
    void line_restartsAfterAGap() {
        Sparkline line = Sparkline.of(Samples.of(0, 10, -1, -1, 10));
        assertThat(line.line()).isEqualTo("M0 23L30 1M120 1H120.5");
        assertThat(line.area()).isEqualTo("M0 24L0 23L30 1V24ZM120 24L120 1V24Z");
    }

    @Test
    void columns_sumNeighboringSamples() {
        int[] joined = new int[120];
        joined[2] = 3;
        joined[3] = 5;
        joined[119] = -1;
        ColumnChart columns = ColumnChart.of(Samples.of(joined), Samples.of(new int[120]));
        assertThat(columns.up()).isEqualTo("M2 12V1H3.5V12Z");
        assertThat(columns.down()).isEmpty();
    }

    @Test
    void terms_areSteps_dashedWithoutALeader() {
        TermChart steps =
                TermChart.of(List.of(span(-900, 1, 3), span(-600, 2, 7), span(-150, 0, 7), span(-60, 4, 8)), axis);
        assertThat(steps.withLeader()).isEqualTo("M0 23H60M96 23V1M96 1H120");
        assertThat(steps.leaderless()).isEqualTo("M60 23H96");
    }

    @Test
    void singleTerm_isACenteredLine_fromItsFirstRecord() {
        TermChart steps = TermChart.of(List.of(span(-300, 0, 0), span(-150, 4, 8)), axis);
        assertThat(steps.withLeader()).isEqualTo("M60 12H120");
        assertThat(steps.leaderless()).isEmpty();
    }

    /** @param node the leader's ID, or 0 if there is no leader */
    private static LeaderSpan span(int second, int node, long term) {
        return new LeaderSpan(NOON.plusSeconds(second), node == 0 ? OptionalInt.empty() : OptionalInt.of(node), term);
    }
}
