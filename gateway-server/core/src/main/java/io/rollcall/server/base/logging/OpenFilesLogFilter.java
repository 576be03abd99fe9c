package io.rollcall.server.base.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.alarm.OpenFilesAlarm;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/**
 * Replaces logged "Too many open files" stack traces with a single alarm. Without this filter, Netty and the web server
 * would each log a stack trace every second while they cannot accept connections.
 */
public final class OpenFilesLogFilter extends TurboFilter implements AutoCloseable {
    private final Alarms alarms;

    private OpenFilesLogFilter(Alarms alarms) {
        this.alarms = alarms;
    }

    /** Installs the filter for the whole process. Closing the filter uninstalls it. */
    public static OpenFilesLogFilter install(Alarms alarms) {
        OpenFilesLogFilter filter = new OpenFilesLogFilter(alarms);
        context().addTurboFilter(filter);
        return filter;
    }

    private static LoggerContext context() {
        return (LoggerContext) LoggerFactory.getILoggerFactory();
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        if (!level.isGreaterOrEqual(Level.WARN)) {
            return FilterReply.NEUTRAL;
        }
        Throwable logged = thrown == null ? MessageFormatter.getThrowableCandidate(arguments) : thrown;
        return logged != null && OpenFilesAlarm.raiseIfReportedBy(alarms, logged)
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }

    @Override
    public void close() {
        context().getTurboFilterList().remove(this);
    }
}
