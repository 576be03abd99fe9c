package io.rollcall.systemtests.harness;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/**
 * Collects the log of one in-process gateway, in the format that a standalone gateway prints.
 *
 * <p>All gateways in a JVM share the same loggers, so each log event is attributed to the gateway that created the
 * logging thread. If no gateway created the thread, the event is added to every gateway's log. Dropping such events
 * could make an assertion that a line was never logged pass by mistake.
 */
final class LogCapture implements AutoCloseable {
    private static final Logger ROOT = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private static final java.util.logging.Logger JAVA_ROOT = java.util.logging.Logger.getLogger("");
    private static final InheritableThreadLocal<LogCapture> OWNER = new InheritableThreadLocal<>();

    private final Encoder<ILoggingEvent> encoder =
            ((OutputStreamAppender<ILoggingEvent>) ROOT.getAppender("stderr")).getEncoder();
    private final List<String> lines = new ArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (!event.getLoggerName().startsWith("io.rollcall.client.") && isFromThisGateway()) {
                add(new String(encoder.encode(event), StandardCharsets.UTF_8));
            }
        }
    };

    /**
     * Captures gRPC's log records. gRPC uses java.util.logging, and a standalone gateway prints those records along
     * with its own log.
     */
    private final Handler grpcHandler = new Handler() {
        @Override
        public void publish(LogRecord record) {
            if (isFromGrpcServer(record) && isFromThisGateway()) {
                add(new SimpleFormatter().format(record));
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    interface Action<T> {
        T run() throws IOException;
    }

    LogCapture() {
        appender.setContext(ROOT.getLoggerContext());
        appender.start();
        ROOT.addAppender(appender);
        JAVA_ROOT.addHandler(grpcHandler);
    }

    /**
     * Runs the action. Log events from the action, and from any threads that it creates, are attributed to this
     * capture's gateway.
     */
    <T> T asOwner(Action<T> action) throws IOException {
        OWNER.set(this);
        try {
            return action.run();
        } finally {
            OWNER.remove();
        }
    }

    /**
     * Returns false for log records from gRPC client channels, because those channels belong to the tests and not to
     * the gateway. A channel can log an error when, for example, it is garbage collected without having been closed.
     */
    private static boolean isFromGrpcServer(LogRecord record) {
        return !String.valueOf(record.getLoggerName()).matches(".*(Client|Channel).*");
    }

    /**
     * Returns whether log events from the current thread should be attributed to this gateway. Checking the current
     * thread is sufficient, because Logback and java.util.logging both call their handlers on the thread that logged
     * the event.
     */
    private boolean isFromThisGateway() {
        LogCapture owner = OWNER.get();
        boolean isSharedThread = Thread.currentThread().getName().startsWith("grpc-");
        return owner == this || owner == null || isSharedThread;
    }

    private synchronized void add(String text) {
        text.lines().forEach(lines::add);
    }

    synchronized List<String> lines() {
        return List.copyOf(lines);
    }

    @Override
    public void close() {
        ROOT.detachAppender(appender);
        JAVA_ROOT.removeHandler(grpcHandler);
    }
}
