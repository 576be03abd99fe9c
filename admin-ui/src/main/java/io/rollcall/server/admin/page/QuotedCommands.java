package io.rollcall.server.admin.page;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the commands in the text of a remedy, so that pages can format them as code. Remedies mark commands with single
 * quotes instead of markup, because the same text appears in logs and terminals.
 */
public final class QuotedCommands {
    /**
     * Matches a quoted command. A remedy may include text that a tenant wrote, so the pattern excludes characters that
     * are special to a shell. A page could otherwise offer a tenant's shell code as a command to copy.
     */
    private static final Pattern COMMAND =
            Pattern.compile("'((?:rollcall|rollcall-gateway|journalctl|systemctl|kubectl|etcdctl) [\\w ./:=,-]+)'");

    private QuotedCommands() {}

    /** A command without its quotes, or the text between two commands. */
    public record Span(String text, boolean isCommand) {}

    public static List<Span> spans(String remedy) {
        List<Span> spans = new ArrayList<>();
        Matcher command = COMMAND.matcher(remedy);
        int end = 0;
        while (command.find()) {
            spans.add(new Span(remedy.substring(end, command.start()), false));
            spans.add(new Span(command.group(1), true));
            end = command.end();
        }
        spans.add(new Span(remedy.substring(end), false));
        return spans;
    }
}
