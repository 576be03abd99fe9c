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
 * Collects the log of one in-process gateway, in the format that the program prints.
 *
 * <p>All gateways of a JVM share the loggers, so an event is attributed by its thread: a thread belongs to the gateway
 * that created it. An event on any other thread goes to every gateway, so that a test which asserts the absence of a
 * line cannot miss it.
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
            if (!event.getLoggerName().startsWith("io.rollcall.client.") && isOfThisGateway()) {
                add(new String(encoder.encode(event), StandardCharsets.UTF_8));
            }
        }
    };

    /** gRPC logs through java.util.logging, which the program prints too. */
    private final Handler grpcHandler = new Handler() {
        @Override
        public void publish(LogRecord record) {
            if (isOfGrpcServer(record) && isOfThisGateway()) {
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

    /** Runs the action so that its log, and that of the threads which it creates, belongs to this gateway. */
    <T> T asOwner(Action<T> action) throws IOException {
        OWNER.set(this);
        try {
            return action.run();
        } finally {
            OWNER.remove();
        }
    }

    /** The tests' own channels log here too, for example when one is collected before it was closed. */
    private static boolean isOfGrpcServer(LogRecord record) {
        return !String.valueOf(record.getLoggerName()).matches(".*(Client|Channel).*");
    }

    /** Both logging libraries deliver an event on the thread that logs it. */
    private boolean isOfThisGateway() {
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
