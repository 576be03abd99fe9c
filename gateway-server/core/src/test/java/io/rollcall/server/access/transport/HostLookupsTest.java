package io.rollcall.server.access.transport;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.rollcall.net.HostPort;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class HostLookupsTest {
    /** The resolver refuses this name without a DNS query, because a label has at most 63 characters. */
    private static final String UNRESOLVABLE = "x".repeat(64) + ".invalid";

    @Test
    void failedLookups_areLoggedOncePerChangeOfState_withoutAStackTrace() throws UnknownHostException {
        Logger logger = (Logger) LoggerFactory.getLogger(HostLookups.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        ByteArrayOutputStream grpcLog = new ByteArrayOutputStream();
        StreamHandler handler = new StreamHandler(grpcLog, new SimpleFormatter());
        java.util.logging.Logger grpc = java.util.logging.Logger.getLogger("io.grpc");
        logged.start();
        logger.addAppender(logged);
        grpc.addHandler(handler);
        try {
            for (int i = 0; i < 2; i++) {
                ManagedChannel channel = HostChannels.builder(new HostPort(UNRESOLVABLE, 1))
                        .usePlaintext()
                        .build();
                await().until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
                channel.shutdownNow();
            }
            for (int i = 0; i < 2; i++) {
                HostLookups.resolve(UNRESOLVABLE, host -> new InetAddress[] {InetAddress.getLoopbackAddress()});
            }
        } finally {
            logger.detachAppender(logged);
            grpc.removeHandler(handler);
        }
        handler.flush();
        assertThat(grpcLog.toString(StandardCharsets.UTF_8)).doesNotContain(UNRESOLVABLE);
        assertThat(logged.list)
                .allMatch(event -> event.getThrowableProxy() == null)
                .extracting(ILoggingEvent::getFormattedMessage)
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("cannot resolve the host name " + UNRESOLVABLE),
                        line -> assertThat(line).endsWith("can be resolved again"));
    }
}
