package io.rollcall.server.access.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.rollcall.server.testing.RecordingIdentityListener;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Tests how handshake failures from Netty's TLS implementation are classified and logged. */
class HandshakeFailureReporterTest {
    private final RecordingIdentityListener listener = new RecordingIdentityListener();
    private final TestTicker ticker = new TestTicker();
    private final HandshakeFailureReporter failures = new HandshakeFailureReporter("", listener, ticker);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(HandshakeLog.class);

    @BeforeEach
    void attachAppender() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void detachAppender() {
        logger.detachAppender(lines);
    }

    private static Throwable boringSslError(String errorCode) {
        return new SSLHandshakeException("error:10000412:SSL routines:OPENSSL_internal:" + errorCode);
    }

    private static Throwable suppressing(Throwable suppressed) {
        SSLException top = new SSLException("General OpenSslEngine problem");
        top.addSuppressed(suppressed);
        return top;
    }

    static Stream<Arguments> failures() {
        return Stream.of(
                Arguments.of(boringSslError("PEER_DID_NOT_RETURN_A_CERTIFICATE"), "CERTIFICATE_MISSING"),
                Arguments.of(boringSslError("CANNOT_PARSE_LEAF_CERT"), "CERTIFICATE_UNREADABLE"),
                Arguments.of(boringSslError("WRONG_SIGNATURE_TYPE"), "CERTIFICATE_UNSUPPORTED"),
                Arguments.of(boringSslError("KEY_USAGE_BIT_INCORRECT"), "CERTIFICATE_PROFILE"),
                Arguments.of(boringSslError("BAD_PACKET_LENGTH"), "PEER_ALERT"),
                Arguments.of(boringSslError("SSLV3_ALERT_CERTIFICATE_EXPIRED"), "GATEWAY_UNTRUSTED"),
                Arguments.of(boringSslError("TLSV1_ALERT_UNKNOWN_CA"), "GATEWAY_UNTRUSTED"),
                Arguments.of(boringSslError("TLSV1_ALERT_USER_CANCELLED"), "PEER_ALERT"),
                Arguments.of(boringSslError("NO_SHARED_CIPHER"), "NO_SHARED_CIPHER"),
                Arguments.of(boringSslError("UNSUPPORTED_PROTOCOL"), "PROTOCOL_VERSION"),
                Arguments.of(boringSslError("SOME_FUTURE_ERROR_CODE"), "OTHER"),
                Arguments.of(suppressing(boringSslError("NO_SHARED_CIPHER")), "NO_SHARED_CIPHER"),
                Arguments.of(new SSLException("x", boringSslError("NO_SHARED_CIPHER")), "NO_SHARED_CIPHER"),
                Arguments.of(new NotSslRecordException("not an SSL/TLS record: 00"), "PLAINTEXT"),
                Arguments.of(new SslHandshakeTimeoutException("x"), "TIMEOUT"),
                Arguments.of(new ClosedChannelException(), "CLOSED"),
                Arguments.of(
                        new IOException("recvAddress(..) failed with error(-104): Connection reset by peer"), "CLOSED"),
                Arguments.of(new IOException("recvAddress(..) failed with error(-104): (translated)"), "CLOSED"),
                Arguments.of(new IOException("Connection reset"), "CLOSED"),
                Arguments.of(new IllegalStateException("x"), "OTHER"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("failures")
    void eachFailure_mapsToAKnownReason(Throwable failure, String reason) {
        failures.failed("127.0.0.1:1", failure, false, true);
        assertThat(listener.events()).singleElement().asString().startsWith("handshake " + reason + ": ");
    }

    @Test
    void aLocallyClosedConnection_isReportedAsATimeout() {
        failures.failed("127.0.0.1:1", new ClosedChannelException(), true, false);
        assertThat(listener.events()).containsExactly("handshake TIMEOUT: the client sent nothing");
    }

    @Test
    void logging_isLimitedToOneLinePerReasonPerSecond_withASuppressedCount() {
        for (int i = 1; i <= 100; i++) {
            failures.failed("127.0.0.1:" + i, boringSslError("NO_SHARED_CIPHER"), false, true);
        }
        failures.failed("127.0.0.1:200", boringSslError("UNSUPPORTED_PROTOCOL"), false, true);
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "TLS handshake failed: no_shared_cipher from 127.0.0.1:1: TLS: no_shared_cipher",
                        "TLS handshake failed: protocol_version from 127.0.0.1:200: TLS: unsupported_protocol");
        ticker.advance(Duration.ofSeconds(1));
        failures.failed("127.0.0.1:300", boringSslError("NO_SHARED_CIPHER"), false, true);
        assertThat(lines.list.get(2).getFormattedMessage())
                .isEqualTo("TLS handshake failed: no_shared_cipher from 127.0.0.1:300: TLS: no_shared_cipher"
                        + " (99 similar failures suppressed)");
        assertThat(listener.events()).hasSize(102);
    }

    @Test
    void aTcpHealthCheck_isCounted_butNotLogged() {
        failures.failed("127.0.0.1:1", new ClosedChannelException(), false, false);
        assertThat(lines.list).noneMatch(line -> line.getLevel().isGreaterOrEqual(ch.qos.logback.classic.Level.INFO));
        assertThat(listener.events()).hasSize(1);
    }
}
