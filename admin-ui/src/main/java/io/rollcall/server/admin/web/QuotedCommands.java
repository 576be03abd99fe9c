package io.rollcall.server.admin.web;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the shell commands in a remedy (a text that tells the user how to fix a problem), so that pages can format them
 * as code. A remedy marks its commands with single quotes instead of HTML, because the same text also appears in logs
 * and terminals.
 */
public final class QuotedCommands {
    /**
     * Matches a command in single quotes. The advice that is searched for commands may include text that a tenant
     * wrote. The pattern therefore excludes characters that are special to a shell, so that a page never presents a
     * tenant's shell code as a command to copy.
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
