package io.rollcall.server.base.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import com.google.common.collect.ImmutableList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * Captures the current thread's log messages until {@link #close} is called. The messages are not logged, and the
 * warnings and errors among them are collected. The configuration check uses this class to run parts of the gateway's
 * startup code, and then show the user the warnings that a real start would log.
 */
public final class WarningCapture extends Filter<ILoggingEvent> implements AutoCloseable {
    private final Thread thread = Thread.currentThread();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final List<Appender<ILoggingEvent>> appenders =
            ImmutableList.copyOf(((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).iteratorForAppenders());

    private WarningCapture() {}

    public static WarningCapture begin() {
        WarningCapture capture = new WarningCapture();
        capture.appenders.forEach(appender -> appender.addFilter(capture));
        return capture;
    }

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (!Thread.currentThread().equals(thread)) {
            return FilterReply.NEUTRAL;
        }
        if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
            warnings.add(event.getFormattedMessage());
        }
        return FilterReply.DENY;
    }

    /** Returns the distinct warnings in the order in which they were logged. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    @Override
    public void close() {
        for (Appender<ILoggingEvent> appender : appenders) {
            // Logback has no method that removes a single filter.
            List<Filter<ILoggingEvent>> others = appender.getCopyOfAttachedFiltersList();
            others.remove(this);
            appender.clearAllFilters();
            others.forEach(appender::addFilter);
        }
    }
}
