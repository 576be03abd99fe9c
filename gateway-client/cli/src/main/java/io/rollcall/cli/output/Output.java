package io.rollcall.cli.output;

import io.rollcall.cli.option.OptionOrder;
import io.rollcall.text.Printable;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Prints a command's output as either human-readable text or JSON, with one object per line. Text can come from an
 * untrusted server or from another node, so this class replaces control characters.
 */
public final class Output {
    private static final String COLUMN_GAP = "  ";
    private static final List<String> COLORED_COLUMNS = List.of("HEALTH", "STATE");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Option(names = "--json", order = OptionOrder.COMMON, description = "Prints JSON, one object per line.")
    private boolean isJson;

    private volatile Runnable onWriteError = () -> {};

    public boolean isJson() {
        return isJson;
    }

    /**
     * Sets the action that stops a long-running command when a write fails, for example because the reader of a pipe
     * has exited. {@code Main} reports the failure.
     */
    public void onWriteError(Runnable action) {
        onWriteError = action;
    }

    public void line(String text) {
        write(Printable.line(text));
    }

    /** Prints a line in which a health, a node state or a severity has its color. */
    public void line(String before, String state, String after) {
        write(Printable.line(before) + colored(state) + Printable.line(after));
    }

    /** Only these fixed words get a color, so text from a node or a server cannot add an escape sequence. */
    private String colored(String state) {
        String style = switch (state) {
            case "down", "failed", "problem" -> "red";
            case "degraded", "unknown", "suspected", "unready", "warning" -> "yellow";
            case "healthy", "ready" -> "green";
            default -> "";
        };
        return style.isEmpty()
                ? Printable.line(state)
                : command.commandLine().getColorScheme().ansi().string("@|" + style + " " + state + "|@");
    }

    /** Prints a line from a user's template, which may contain tabs and line breaks. */
    public void formatted(String text) {
        write(Printable.lines(text));
    }

    public void json(Object object) {
        write(Json.line(object));
    }

    /** Prints a line that {@link Json#line} has produced. */
    public void jsonLine(String json) {
        write(json);
    }

    private void write(String text) {
        PrintWriter out = command.commandLine().getOut();
        out.println(text);
        if (out.checkError()) { // This check also flushes the writer.
            onWriteError.run();
        }
    }

    /** Prints {@code object} as JSON if {@code --json} is set, and prints {@code text} otherwise. */
    public void print(Object object, String text) {
        if (isJson) {
            json(object);
        } else {
            line(text);
        }
    }

    public void event(String name, String message) {
        print(Map.of("event", name, "message", message), message);
    }

    /** Prints an explanation to standard error, so that scripts can capture only the result. Omitted with JSON. */
    public void note(String text) {
        if (!isJson) {
            PrintWriter err = command.commandLine().getErr();
            err.println(Printable.line(text));
            err.flush();
        }
    }

    /** Prints an error after which the command continues. */
    public void error(String message, int exitCode, String reason) {
        printError(command.commandLine(), isJson, message, exitCode, Map.of("reason", reason));
    }

    /** Prints an error to standard error. The exit code and the details are printed only as JSON. */
    public static void printError(
            CommandLine line, boolean isJson, String message, int exitCode, Map<String, ?> details) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("error", message);
        json.put("exit_code", exitCode);
        json.putAll(details);
        json.putIfAbsent("reason", ExitCode.reason(exitCode));
        PrintWriter err = line.getErr();
        err.println(isJson ? Json.line(json) : "rollcall: " + Printable.line(message));
        err.flush();
    }

    /**
     * Prints a warning to standard error if the gateway's state is stale, because the gateway has lost contact with
     * etcd. An {@code age} of zero means that the state is current.
     */
    public void warnIfStale(Duration age) {
        if (!age.isZero()) {
            warn(Formats.staleness(age), Formats.age(age));
        }
    }

    /** Prints a warning to standard error. The details are printed only with {@code --json}. */
    public void warn(String text, Map<String, ?> details) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("warning", text);
        json.putAll(details);
        PrintWriter err = command.commandLine().getErr();
        err.println(isJson ? Json.line(json) : "rollcall: warning: " + Printable.line(text));
        err.flush();
    }

    /** Prints a table with a header row. */
    public void table(List<String> header, List<List<String>> rows) {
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
                        .append(
                                COLORED_COLUMNS.contains(header.get(i))
                                        ? colored(row.get(i))
                                        : Printable.line(row.get(i)))
                        .append(" ".repeat(widths[i] - row.get(i).length()));
            }
            write(text.toString().stripTrailing());
        }
    }
}
