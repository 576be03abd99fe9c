package io.rollcall.server.base.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/** Sets the log level of the gateway's own code. Libraries keep the levels from logback.xml. */
public final class LogLevel {
    private LogLevel() {}

    /** Applies a value of the {@code log-level} setting. Thread-safe. */
    public static void set(String level) {
        ((Logger) LoggerFactory.getLogger("io.rollcall")).setLevel(Level.toLevel(level));
    }
}
