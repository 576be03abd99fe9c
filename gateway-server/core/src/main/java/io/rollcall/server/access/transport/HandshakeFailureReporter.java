package io.rollcall.server.access.transport;

import com.github.benmanes.caffeine.cache.Ticker;
import io.netty.handler.codec.haproxy.HAProxyProtocolException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.rollcall.server.access.auth.IdentityListener;
import io.rollcall.server.access.cert.CertificateRefusedException;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Classifies failed TLS handshakes and reports them to the log and to an {@link IdentityListener}. May be called from
 * any event loop.
 *
 * <p>BoringSSL's error messages contain an error code, as in {@code OPENSSL_internal:NO_SHARED_CIPHER}. Known codes map
 * to a specific reason, and all others to {@link Reason#OTHER}.
 */
final class HandshakeFailureReporter {
    private static final Pattern BORINGSSL_ERROR_CODE = Pattern.compile("OPENSSL_internal:([A-Z0-9_]+)");
    private static final int MAX_CAUSES = 20;

    /**
     * Detects a PROXY protocol header in a Netty exception message. When Netty receives data that is not TLS, it puts a
     * hex dump of that data in the message. This pattern matches the start of a version 1 header (the text
     * {@code PROXY}) or of a version 2 header (a binary signature).
     */
    private static final Pattern PROXY_HEADER = Pattern.compile(": (50524f5859|0d0a0d0a000d0a51)");

    /** Maps prefixes of BoringSSL error codes to handshake failure reasons. The first matching prefix wins. */
    private static final Map<String, Reason> BORINGSSL_REASONS = new LinkedHashMap<>();

    static {
        BORINGSSL_REASONS.put("PEER_DID_NOT_RETURN_A_CERTIFICATE", Reason.CERTIFICATE_MISSING);
        BORINGSSL_REASONS.put("NO_COMMON_SIGNATURE_ALGORITHMS", Reason.CERTIFICATE_UNSUPPORTED);
        BORINGSSL_REASONS.put("WRONG_SIGNATURE_TYPE", Reason.CERTIFICATE_UNSUPPORTED);
        BORINGSSL_REASONS.put("UNKNOWN_CERTIFICATE_TYPE", Reason.CERTIFICATE_UNSUPPORTED);
        BORINGSSL_REASONS.put("WRONG_CERTIFICATE_TYPE", Reason.CERTIFICATE_UNSUPPORTED);
        BORINGSSL_REASONS.put("BAD_ECC_CERT", Reason.CERTIFICATE_UNSUPPORTED);
        BORINGSSL_REASONS.put(
                "KEY_USAGE_BIT_INCORRECT",
                Reason.CERTIFICATE_PROFILE); // With TLS 1.3, BoringSSL itself checks the certificate's keyUsage.
        BORINGSSL_REASONS.put("CANNOT_PARSE_LEAF_CERT", Reason.CERTIFICATE_UNREADABLE);
        BORINGSSL_REASONS.put("CERTIFICATE_AND_PRIVATE_KEY_MISMATCH", Reason.CERTIFICATE_UNREADABLE);
        BORINGSSL_REASONS.put("NO_CERTIFICATE_SET", Reason.CERTIFICATE_MISSING);
        BORINGSSL_REASONS.put("EXCESSIVE_MESSAGE_SIZE", Reason.MESSAGE_TOO_LARGE);
        BORINGSSL_REASONS.put("NO_SHARED_CIPHER", Reason.NO_SHARED_CIPHER);
        BORINGSSL_REASONS.put("WRONG_CURVE", Reason.NO_SHARED_CIPHER);
        BORINGSSL_REASONS.put("NO_SHARED_GROUP", Reason.NO_SHARED_CIPHER);
        BORINGSSL_REASONS.put("UNSUPPORTED_PROTOCOL", Reason.PROTOCOL_VERSION);
        BORINGSSL_REASONS.put("WRONG_VERSION_NUMBER", Reason.PROTOCOL_VERSION);
        BORINGSSL_REASONS.put("HTTP_REQUEST", Reason.PLAINTEXT);
        BORINGSSL_REASONS.put("HTTPS_PROXY_REQUEST", Reason.PLAINTEXT);
        BORINGSSL_REASONS.put("TLSV1_ALERT_UNKNOWN_CA", Reason.GATEWAY_UNTRUSTED);
        BORINGSSL_REASONS.put("SSLV3_ALERT_BAD_CERTIFICATE", Reason.GATEWAY_UNTRUSTED);
        BORINGSSL_REASONS.put("SSLV3_ALERT_CERTIFICATE_", Reason.GATEWAY_UNTRUSTED);
        BORINGSSL_REASONS.put("SSLV3_ALERT_UNSUPPORTED_CERTIFICATE", Reason.GATEWAY_UNTRUSTED);
        BORINGSSL_REASONS.put("TLSV1_ALERT_PROTOCOL_VERSION", Reason.PROTOCOL_VERSION);
        // With TLS 1.3, an OpenSSL client that aborts the handshake sends its alert unencrypted. BoringSSL expects an
        // encrypted record at that point, so it reports the alert as BAD_PACKET_LENGTH.
        BORINGSSL_REASONS.put("BAD_PACKET_LENGTH", Reason.PEER_ALERT);
        BORINGSSL_REASONS.put("SSLV3_ALERT_", Reason.PEER_ALERT);
        BORINGSSL_REASONS.put("TLSV1_ALERT_", Reason.PEER_ALERT);
    }

    private final String prefix;
    private final IdentityListener listener;
    private final HandshakeLog log;
    private final AtomicLong shedHandshakes = new AtomicLong();

    /**
     * Creates the reporter for one port.
     *
     * @param prefix a text that identifies the port, such as {@code "peer port: "}. It is prepended to the description
     *     of each failure.
     * @param ticker the monotonic clock, used to rate-limit logging
     */
    HandshakeFailureReporter(String prefix, IdentityListener listener, Ticker ticker) {
        this.prefix = prefix;
        this.listener = listener;
        this.log = new HandshakeLog(ticker);
    }

    /**
     * Reports a failed handshake.
     *
     * @param closedLocally whether the gateway closed the connection
     * @param receivedData whether any data was received from the client
     */
    void failed(String address, Throwable cause, boolean closedLocally, boolean receivedData) {
        HandshakeFailure failure = describe(address, cause, closedLocally, receivedData);
        // A connection that closes without sending any data is probably a load balancer's TCP health check. Health
        // checks run every few seconds, so they are logged only at debug level.
        boolean isHealthCheck = failure.reason() == Reason.CLOSED && !receivedData;
        report(failure, isHealthCheck);
    }

    /**
     * Reports that the gateway has closed a connection because it was too busy to begin the handshake. The client has
     * done nothing wrong, so this is logged but not written to the audit log.
     */
    void shed(String address) {
        log.recordShed(prefix, address, shedHandshakes.incrementAndGet());
    }

    long shedHandshakes() {
        return shedHandshakes.get();
    }

    void notHttp2(String address) {
        report(
                new HandshakeFailure(
                        Reason.NO_HTTP2, address, "the client did not negotiate HTTP/2 (ALPN protocol h2, RFC 7301)"),
                false);
    }

    private void report(HandshakeFailure described, boolean debugOnly) {
        HandshakeFailure failure = new HandshakeFailure(
                described.reason(), described.address(), prefix + described.detail(), described.certificate());
        log.record(failure, debugOnly);
        listener.handshakeFailed(failure);
    }

    private static HandshakeFailure describe(
            String address, Throwable cause, boolean closedLocally, boolean receivedData) {
        List<Throwable> causes = flattenCauses(cause);
        for (Throwable throwable : causes) {
            if (throwable instanceof CertificateRefusedException refused) {
                return refused.toHandshakeFailure(address);
            }
            if (throwable instanceof NotSslRecordException) {
                boolean isProxyHeader = PROXY_HEADER
                        .matcher(String.valueOf(throwable.getMessage()))
                        .find();
                return new HandshakeFailure(
                        Reason.PLAINTEXT,
                        address,
                        isProxyHeader
                                ? "expected TLS but received a PROXY header (if this address is a load balancer,"
                                        + " add the address to proxy-protocol-from)"
                                : "expected TLS but received plaintext");
            }
            if (throwable instanceof HAProxyProtocolException) {
                return new HandshakeFailure(
                        Reason.PROXY_HEADER,
                        address,
                        "expected a PROXY header, because this address is listed in proxy-protocol-from");
            }
            if (throwable instanceof SslHandshakeTimeoutException) {
                return timeout(address, receivedData);
            }
        }
        for (Throwable throwable : causes) {
            Matcher matcher = BORINGSSL_ERROR_CODE.matcher(String.valueOf(throwable.getMessage()));
            if (matcher.find()) {
                String errorText = matcher.group(1);
                Reason reason = reason(errorText);
                return new HandshakeFailure(
                        reason, address, "TLS: " + errorText.toLowerCase(Locale.ROOT) + hint(errorText, reason));
            }
        }
        if (closedLocally) {
            return timeout(address, receivedData);
        }
        boolean isClosed = causes.stream()
                .anyMatch(throwable -> throwable instanceof ClosedChannelException || isReset(throwable));
        return new HandshakeFailure(
                isClosed ? Reason.CLOSED : Reason.OTHER,
                address,
                isClosed ? "the client closed the connection" : cause.getClass().getSimpleName());
    }

    private static boolean isReset(Throwable throwable) {
        String message = String.valueOf(throwable.getMessage());
        return message.contains("Connection closed while SSL/TLS handshake was in progress")
                || message.contains("Connection reset")
                // The epoll transport translates its message into the process's locale, so also match the number of
                // ECONNRESET.
                || message.contains("error(-104)");
    }

    private static HandshakeFailure timeout(String address, boolean receivedData) {
        return new HandshakeFailure(
                Reason.TIMEOUT, address, receivedData ? "the handshake timed out" : "the client sent nothing");
    }

    /** Returns a hint that explains a BoringSSL error code, or an empty string if there is none. */
    private static String hint(String errorCode, Reason reason) {
        if (errorCode.equals("BAD_PACKET_LENGTH")) {
            return " (this typically means that an OpenSSL client does not trust the gateway's certificate)";
        }
        return switch (reason) {
            // A client may have a certificate and still not send it. This happens if the gateway supports no signature
            // algorithm for the certificate's key type.
            case CERTIFICATE_MISSING ->
                " (the client sent no certificate; either it has none, or its key type is unsupported:"
                        + " Ed25519, or P-521 under TLS 1.3)";
            case CERTIFICATE_PROFILE -> " (the keyUsage of the client's certificate must include digitalSignature)";
            case MESSAGE_TOO_LARGE ->
                " (the client's certificate chain is probably larger than max-certificate-chain-size)";
            default -> "";
        };
    }

    private static Reason reason(String errorCode) {
        return BORINGSSL_REASONS.entrySet().stream()
                .filter(entry -> errorCode.startsWith(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(Reason.OTHER);
    }

    /**
     * Returns the exception with its causes and suppressed exceptions, because Netty may put the original failure in
     * any of them.
     */
    private static List<Throwable> flattenCauses(Throwable top) {
        List<Throwable> causes = new ArrayList<>(List.of(top));
        for (int i = 0; i < causes.size() && causes.size() < MAX_CAUSES; i++) {
            Throwable cause = causes.get(i).getCause();
            if (cause != null) {
                causes.add(cause);
            }
            Collections.addAll(causes, causes.get(i).getSuppressed());
        }
        return causes;
    }
}
