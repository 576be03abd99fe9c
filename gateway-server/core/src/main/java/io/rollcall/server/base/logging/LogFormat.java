package io.rollcall.server.base.logging;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import io.rollcall.server.base.threads.OutOfMemory;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Sets the format of everything that the process logs. The format is text until {@link #set} changes it. */
public final class LogFormat {
    private static volatile boolean isJson;

    private LogFormat() {}

    /**
     * Sends the records of java.util.logging, which gRPC uses, to the gateway's log. The levels and filters of
     * java.util.logging still apply first, so disabled statements stay cheap.
     */
    public static void includeJavaLogging() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    /** Applies a value of the {@code log-format} setting. Must be called before other threads write to the log. */
    public static void set(String format) {
        if (format.equals("json")) {
            appender().setEncoder(JsonLogEncoder.create(appender().getContext()));
            OutOfMemory.reportAsJson();
            isJson = true;
        }
    }

    static OutputStreamAppender<ILoggingEvent> appender() {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        return (OutputStreamAppender<ILoggingEvent>) root.getAppender("stderr");
    }

    /**
     * Returns whether the log format is JSON. If it is, standard error must contain only JSON, so messages for the
     * operator must be logged instead of printed.
     */
    public static boolean isJson() {
        return isJson;
    }
}
