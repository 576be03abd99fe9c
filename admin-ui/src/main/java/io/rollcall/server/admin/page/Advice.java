package io.rollcall.server.admin.page;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the commands in a remedy, which puts them in single quotes because it also appears in logs and terminals. */
public final class Advice {
    /** A remedy may quote a tenant's text, so a match must not contain characters that are special to a shell. */
    private static final Pattern COMMAND =
            Pattern.compile("'((?:rollcall|rollcall-gateway|journalctl|systemctl|kubectl|etcdctl) [\\w ./:=,-]+)'");

    private Advice() {}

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
