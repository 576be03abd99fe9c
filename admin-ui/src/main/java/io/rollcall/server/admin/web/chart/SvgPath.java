package io.rollcall.server.admin.web.chart;

/** Builds the {@code d} attribute of an SVG path, rounding coordinates to one decimal. Not thread-safe. */
final class SvgPath {
    private final StringBuilder data = new StringBuilder();

    SvgPath moveTo(double x, double y) {
        return add('M', x).add(' ', y);
    }

    SvgPath lineTo(double x, double y) {
        return add('L', x).add(' ', y);
    }

    SvgPath horizontalTo(double x) {
        return add('H', x);
    }

    SvgPath verticalTo(double y) {
        return add('V', y);
    }

    SvgPath close() {
        data.append('Z');
        return this;
    }

    /**
     * Appends a command and a coordinate. The number is formatted by hand, because a Formatter is ten times slower and
     * charts are redrawn on every change.
     */
    private SvgPath add(char command, double length) {
        long tenths = Math.round(10 * length);
        data.append(command).append(tenths / 10);
        if (tenths % 10 != 0) {
            data.append('.').append(tenths % 10);
        }
        return this;
    }

    @Override
    public String toString() {
        return data.toString();
    }
}
