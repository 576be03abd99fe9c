package io.rollcall.server.ops.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests that untrusted text cannot control a terminal or forge an entry in the gateway's log. */
class LogLayoutTest {
    private static final String HOSTILE = "a\u001B\u007F\u009B\u0085\u2028\u202Eb\nforged\rforged";

    @Test
    void theConfiguredLog_sanitizesMessagesAndExceptions() {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        var appender = (OutputStreamAppender<ILoggingEvent>) root.getAppender("stderr");
        LoggingEvent event =
                new LoggingEvent("", root, Level.WARN, "user {}", new IOException(HOSTILE), new Object[] {HOSTILE});

        String entry = new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8);

        assertThat(entry).contains("user a??????b | forged | forged");
        assertIsOneEntry(entry);
    }

    @Test
    void javaLogging_isSanitizedToo() {
        java.util.logging.Logger logger = java.util.logging.Logger.getAnonymousLogger();
        Handler handler = new StreamHandler();
        logger.addHandler(handler);
        LogRecord entry = new LogRecord(java.util.logging.Level.WARNING, HOSTILE);
        entry.setThrown(new IOException(HOSTILE));

        LogLayout.applyToJavaLogging(logger);

        assertIsOneEntry(handler.getFormatter().format(entry));
    }

    private static void assertIsOneEntry(String entry) {
        assertThat(entry).contains("IOException: a??????b", "\n\tat io.rollcall.server.ops.logging.LogLayoutTest");
        List<String> lines = entry.lines().toList();
        assertThat(lines.subList(1, lines.size())).allMatch(line -> line.matches("[ \t].*"));
    }
}
