package io.rollcall.client;

import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Suppresses the stack trace that gRPC writes to {@code java.util.logging} whenever a host name cannot be resolved. The
 * failed call's exception already reports the problem in one line.
 */
final class GrpcLogFilter implements Filter {
    // Keep a strong reference to the logger. java.util.logging holds loggers weakly, so the logger could otherwise be
    // garbage-collected and the filter lost.
    private static final Logger CHANNELS = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

    private GrpcLogFilter() {}

    /**
     * Installs this filter on gRPC's channel logger, which affects the whole JVM. Does nothing if the logger already
     * has a filter.
     */
    static void install() {
        if (CHANNELS.getFilter() == null) {
            CHANNELS.setFilter(new GrpcLogFilter());
        }
    }

    @Override
    public boolean isLoggable(LogRecord line) {
        return !String.valueOf(line.getMessage()).contains("Failed to resolve name");
    }
}
