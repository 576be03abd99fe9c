package io.rollcall.bench;

import com.google.common.base.Strings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Formats benchmark results as a text table with aligned columns. */
final class Table {
    private final String title;
    private final List<List<String>> rows = new ArrayList<>();

    Table(String title, String... columns) {
        this.title = title;
        rows.add(List.of(columns));
    }

    /** Adds a row with one cell for each column. */
    void row(Object... cells) {
        rows.add(Stream.of(cells).map(Table::text).toList());
    }

    private static String text(Object cell) {
        if (cell instanceof Double number) {
            return String.format(Locale.ROOT, "%,.1f", number);
        }
        return cell instanceof Number number ? String.format(Locale.ROOT, "%,d", number.longValue()) : cell.toString();
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(title).append('\n');
        for (List<String> row : rows) {
            text.append(' ');
            for (int column = 0; column < row.size(); column++) {
                text.append("  ").append(padded(column, row.get(column)));
            }
            text.append('\n');
        }
        return text.toString();
    }

    private String padded(int column, String cell) {
        int width =
                rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0);
        return column == 0 ? Strings.padEnd(cell, width, ' ') : Strings.padStart(cell, width, ' ');
    }
}
