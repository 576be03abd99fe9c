package io.rollcall.server.base.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.logging.Handler;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Tests that untrusted text cannot control a terminal or forge an entry in the gateway's log. */
class LogLayoutTest {
    private static final Logger ROOT = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    static final String HOSTILE = "a\u001B\u007F\u009B\u0085\u2028\u202Eb\nforged\rforged";

    @Test
    void theConfiguredLog_sanitizesMessagesAndExceptions() {
        LoggingEvent event =
                new LoggingEvent("", ROOT, Level.WARN, "user {}", new IOException(HOSTILE), new Object[] {HOSTILE});

        String entry = encode(event);

        assertThat(entry).contains("user a??????b | forged | forged");
        assertIsOneEntry(entry);
    }

    @Test
    void javaLogging_isSanitizedToo_andKeepsItsOwnLevels() {
        java.util.logging.Logger javaRoot = java.util.logging.Logger.getLogger("");
        Handler[] before = javaRoot.getHandlers();
        java.util.logging.Logger grpc = java.util.logging.Logger.getLogger("io.grpc.Example");
        grpc.setLevel(java.util.logging.Level.SEVERE);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        ((Logger) LoggerFactory.getLogger(grpc.getName())).addAppender(logged);
        try {
            LogFormat.includeJavaLogging();
            assertThat(javaRoot.getHandlers())
                    .as("no other handler prints the record")
                    .hasSize(1);
            grpc.warning("suppressed");
            grpc.log(java.util.logging.Level.SEVERE, HOSTILE, new IOException(HOSTILE));
        } finally {
            SLF4JBridgeHandler.uninstall();
            List.of(before).forEach(javaRoot::addHandler);
        }

        assertThat(logged.list).hasSize(1);
        assertIsOneEntry(encode(logged.list.getFirst()));
    }

    private static String encode(ILoggingEvent event) {
        var appender = (OutputStreamAppender<ILoggingEvent>) ROOT.getAppender("stderr");
        return new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8);
    }

    static void assertIsOneEntry(String entry) {
        assertThat(entry).contains("IOException: a??????b", "\n\tat io.rollcall.server.base.logging.");
        List<String> lines = entry.lines().toList();
        assertThat(lines.subList(1, lines.size())).allMatch(line -> line.matches("[ \t].*"));
    }
}
