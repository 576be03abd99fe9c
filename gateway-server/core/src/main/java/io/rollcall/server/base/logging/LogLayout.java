package io.rollcall.server.base.logging;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.rollcall.text.Printable;
import java.util.regex.Pattern;

/**
 * The layout of the log as text, configured in logback.xml. Any message or exception may quote untrusted text, so
 * this layout makes each entry {@link Printable} and indents all of its lines except the first. Quoted text therefore
 * cannot control a terminal or pass for another entry.
 */
public final class LogLayout extends PatternLayout {
    /**
     * Matches a line break that is not followed by a tab. Lines that start with a tab, such as the frames of a stack
     * trace, are already indented.
     */
    private static final Pattern UNINDENTED_LINE = Pattern.compile("\\n(?!\\t)");

    @Override
    public String doLayout(ILoggingEvent event) {
        return sanitize(super.doLayout(event)) + System.lineSeparator();
    }

    /** Returns the text without a final line break, and with all lines except the first indented. */
    static String sanitize(String entry) {
        String indented = UNINDENTED_LINE
                .matcher(entry.replace("\r\n", "\n").stripTrailing())
                .replaceAll("\n  ");
        return Printable.lines(indented);
    }
}
