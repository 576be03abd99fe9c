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
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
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
    void aChannelToAnotherGateway_ignoresTheProxyOfTheJvm() throws IOException {
        ProxySelector original = ProxySelector.getDefault();
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            // The listener is both the proxy and the server. The first bytes show which of them gRPC has addressed.
            ProxySelector.setDefault(ProxySelector.of((InetSocketAddress) listener.getLocalSocketAddress()));
            listener.setSoTimeout(30_000);
            ManagedChannel channel = HostChannels.builder(new HostPort("127.0.0.1", listener.getLocalPort()))
                    .usePlaintext()
                    .build();
            channel.getState(true);
            try (Socket connection = listener.accept()) {
                assertThat(connection.getInputStream().readNBytes(7))
                        .asString(StandardCharsets.UTF_8)
                        .isEqualTo("PRI * H");
            } finally {
                channel.shutdownNow();
            }
        } finally {
            ProxySelector.setDefault(original);
        }
    }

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
                HostLookups.resolve(UNRESOLVABLE, _ -> new InetAddress[] {InetAddress.getLoopbackAddress()});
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
