package io.rollcall.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Prints a command's output as either human-readable text or JSON. In text, tables are limited to 80 columns. In JSON,
 * each object is on its own line.
 */
final class Output {
    private static final int MAX_LINE_LENGTH = 80;
    private static final String COLUMN_GAP = "  ";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Option(names = "--json", description = "Prints JSON, one object per line.")
    private boolean isJson;

    boolean isJson() {
        return isJson;
    }

    void line(String text) {
        PrintWriter out = command.commandLine().getOut();
        out.println(text);
        out.flush();
    }

    void json(Map<String, ?> object) {
        try {
            line(JsonMapper.builder().build().writeValueAsString(object));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot write " + object.keySet() + " as JSON", e);
        }
    }

    /** Prints {@code object} as JSON if {@code --json} is set, and prints {@code text} otherwise. */
    void print(Map<String, ?> object, String text) {
        if (isJson) {
            json(object);
        } else {
            line(text);
        }
    }

    /** Prints a table with a header row. Lines that are too long are truncated. */
    void table(List<String> header, List<List<String>> rows) {
        List<List<String>> all = new ArrayList<>();
        all.add(header);
        all.addAll(rows);
        int[] widths = new int[header.size()];
        for (List<String> row : all) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        for (List<String> row : all) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                text.append(i == 0 ? "" : COLUMN_GAP)
                        .append(row.get(i))
                        .append(" ".repeat(widths[i] - row.get(i).length()));
            }
            line(truncate(text.toString().stripTrailing()));
        }
    }

    /** Truncates a line to 80 columns. */
    static String truncate(String line) {
        return line.length() <= MAX_LINE_LENGTH ? line : line.substring(0, MAX_LINE_LENGTH - 1) + "…";
    }
}
