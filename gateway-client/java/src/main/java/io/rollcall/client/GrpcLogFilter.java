package io.rollcall.client;

import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Keeps a stack trace out of {@code java.util.logging}, which gRPC writes for each name that is not known: the exception of
 * the call says the same in a line.
 */
final class GrpcLogFilter implements Filter {
    // A strong reference: an unreferenced logger is garbage-collected, and its filter with it.
    private static final Logger CHANNELS = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

    private GrpcLogFilter() {}

    /** Applies to the whole JVM, unless the program has a filter of its own there. Idempotent. */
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
