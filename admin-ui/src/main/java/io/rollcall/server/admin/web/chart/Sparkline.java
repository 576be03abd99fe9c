package io.rollcall.server.admin.web.chart;

import io.rollcall.server.admin.view.Samples;

/**
 * A small line chart. The y axis runs from 0 to the largest sample.
 *
 * @param line the SVG path of the line, {@value #WIDTH} wide and {@value #HEIGHT} high; empty if there is nothing to
 *     draw
 * @param area the SVG path of the area below the line
 */
public record Sparkline(String line, String area) {
    public static final int WIDTH = 120;
    public static final int HEIGHT = 24;

    /**
     * Creates a sparkline. If there are more samples than the chart has pixels of width, each point shows the maximum
     * of several consecutive samples. Negative samples mark missing data, and are drawn as gaps.
     */
    public static Sparkline of(Samples samples) {
        int perPoint = (samples.size() + WIDTH - 1) / WIDTH;
        int points = perPoint == 0 ? 0 : samples.size() / perPoint;
        int offset = samples.size() - points * perPoint;
        int[] values = new int[points];
        int largest = 1;
        for (int i = 0; i < points; i++) {
            values[i] = -1;
            for (int j = 0; j < perPoint; j++) {
                values[i] = Math.max(values[i], samples.get(offset + i * perPoint + j));
            }
            largest = Math.max(largest, values[i]);
        }
        return points < 2 ? new Sparkline("", "") : draw(values, largest);
    }

    /** Returns the y coordinate of a value on an axis that runs from 0 to {@code top}. */
    public static double y(long value, long top) {
        // Leave one pixel at the top and bottom for the stroke width.
        return HEIGHT - 1 - (HEIGHT - 2.0) * value / top;
    }

    private static Sparkline draw(int[] values, int largest) {
        SvgPath line = new SvgPath();
        SvgPath area = new SvgPath();
        for (int i = 0; i < values.length; i++) {
            if (values[i] < 0) {
                continue;
            }
            double y = y(values[i], largest);
            double x = (double) WIDTH * i / (values.length - 1);
            boolean isFirst = i == 0 || values[i - 1] < 0;
            boolean isLast = i == values.length - 1 || values[i + 1] < 0;
            if (isFirst) {
                line.moveTo(x, y);
                area.moveTo(x, HEIGHT);
            } else {
                line.lineTo(x, y);
            }
            area.lineTo(x, y);
            if (isFirst && isLast) {
                line.horizontalTo(x + 0.5); // Make an isolated point visible.
            }
            if (isLast) {
                area.verticalTo(HEIGHT).close();
            }
        }
        return new Sparkline(line.toString(), area.toString());
    }
}
