package io.rollcall.server.admin.web.chart;

import io.rollcall.server.admin.view.Samples;

/**
 * A column chart of two series over time. One series is drawn upward from a center line and the other downward. The
 * chart has the same size as a {@link Sparkline}.
 *
 * @param up the SVG path of the upper columns; empty if all counts are zero
 */
public record ColumnChart(String up, String down) {
    private static final int MAX_COLUMNS = 60;
    private static final double MIDDLE = Sparkline.HEIGHT / 2.0;
    /** The width of a column as a fraction of the distance between columns. The remainder is the gap. */
    private static final double FILL_RATIO = 0.75;

    /**
     * The y axis always reaches at least this value, so that a very small count is not drawn as a full-height column.
     */
    private static final int MIN_Y_RANGE = 4;

    /**
     * Creates the chart. If there are more samples than columns, each column shows the sum of several consecutive
     * samples. Negative samples mark missing data and are ignored.
     */
    public static ColumnChart of(Samples up, Samples down) {
        int[] ups = sums(up);
        int[] downs = sums(down);
        int top = Math.max(
                MIN_Y_RANGE,
                Math.max(Samples.of(ups).largest(), Samples.of(downs).largest()));
        return new ColumnChart(path(ups, top, -1), path(downs, top, 1));
    }

    private static int[] sums(Samples samples) {
        int perColumn = Math.max(1, (samples.size() + MAX_COLUMNS - 1) / MAX_COLUMNS);
        int[] sums = new int[(samples.size() + perColumn - 1) / perColumn];
        for (int i = 0; i < samples.size(); i++) {
            sums[i / perColumn] += Math.max(0, samples.get(i));
        }
        return sums;
    }

    private static String path(int[] values, int top, int direction) {
        SvgPath path = new SvgPath();
        double width = (double) Sparkline.WIDTH / values.length;
        for (int i = 0; i < values.length; i++) {
            if (values[i] > 0) {
                path.moveTo(i * width, MIDDLE)
                        .verticalTo(MIDDLE + direction * (MIDDLE - 1) * values[i] / top)
                        .horizontalTo((i + FILL_RATIO) * width)
                        .verticalTo(MIDDLE)
                        .close();
            }
        }
        return path.toString();
    }
}
