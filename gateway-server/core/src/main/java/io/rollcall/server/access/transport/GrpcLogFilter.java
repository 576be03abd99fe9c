package io.rollcall.server.access.transport;

import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * Suppresses the stack traces that gRPC logs when a client sends a malformed frame. A few bytes are enough to trigger
 * such a stack trace, so any node could flood the log. Malformed frames do not indicate a bug in the gateway. The
 * client still receives the error, and the call is still counted in the metrics.
 */
final class GrpcLogFilter {
    // Hold strong references, because an unreferenced logger is garbage-collected and loses its level.
    private static final List<Logger> NOISY_LOGGERS = Stream.of(
                    "io.grpc.netty.NettyServerHandler",
                    "io.grpc.netty.NettyServerStream",
                    "io.grpc.netty.NettyServerTransport")
            .map(Logger::getLogger)
            .toList();

    private GrpcLogFilter() {}

    /** Sets the log levels for the whole process. This method is idempotent. */
    static void install() {
        NOISY_LOGGERS.forEach(logger -> logger.setLevel(Level.SEVERE));
    }
}
