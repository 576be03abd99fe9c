package io.rollcall.client.internal.connection;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.rollcall.client.internal.credentials.GatewayTrustManager;
import io.rollcall.client.internal.credentials.TlsMaterial;
import io.rollcall.tls.HostNames;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Explains in one sentence why a gateway was unreachable or refused the client, and what to fix. gRPC reports almost
 * all TLS failures as UNAVAILABLE, which makes them look like outages. This class extracts the real reason from the
 * Netty, OpenSSL or JDK exceptions in the cause chain.
 *
 * @param message the explanation, which includes the gateway's address. If a credential file caused the failure, the
 *     explanation also names that file.
 * @param isTransient whether a retry may succeed even if the client's credential files and target addresses stay the
 *     same
 * @param reason {@link Failures#REVOKED} or {@link Failures#MUST_RESTART} if an authenticated gateway has stated that
 *     the credentials are lost for good, and otherwise null
 */
public record ConnectionFault(
        String message, boolean isTransient, @Nullable String reason) {
    public ConnectionFault(String message, boolean isTransient) {
        this(message, isTransient, null);
    }

    /** Matches the name of a TLS alert in an error message of BoringSSL or the JDK. */
    private static final Pattern ALERT = Pattern.compile("(?:(?:TLSV13?|SSLV3)_ALERT_|Received fatal alert: )(\\w+)");

    /**
     * Diagnoses why a call failed. Returns empty if the failure is not a recognized connection or credential problem.
     */
    static Optional<ConnectionFault> of(StatusRuntimeException failure, Target target, TlsMaterial tls, Path token) {
        Status status = failure.getStatus();
        String gateway = "gateway " + target;
        Optional<String> reason = Failures.reasonOf(failure);
        if (reason.isPresent() && reason.get().startsWith("TOKEN_")) {
            return permanent(gateway + " refuses " + token + " (" + reason.get() + "): " + status.getDescription());
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return Optional.of(new ConnectionFault(
                    gateway
                            + " did not respond in time (DEADLINE_EXCEEDED): it may be hung or overloaded, or a"
                            + " firewall may be dropping the traffic",
                    true));
        }
        if (status.getCode() != Status.Code.UNAVAILABLE) {
            return Optional.empty();
        }
        if (String.valueOf(status.getDescription()).startsWith("Failed ALPN negotiation")) {
            return permanent(gateway + " does not serve gRPC on this port; use the node port (8090 by default)");
        }
        return causes(status.getCause()).stream()
                .flatMap(cause -> of(cause, gateway + target.route().via(), tls).stream())
                .findFirst();
    }

    /**
     * Returns whether the server accepted the TCP connection, but the connection then closed or timed out without a TLS
     * error.
     */
    static boolean isUnanswered(Status status) {
        return causes(status.getCause()).stream()
                .noneMatch(cause -> cause instanceof ConnectException
                        || cause instanceof NoRouteToHostException
                        || cause instanceof UnresolvedAddressException
                        || (cause instanceof SSLException && !(cause instanceof SslHandshakeTimeoutException)));
    }

    /** Returns whether the host has refused the TCP connection. */
    static boolean isPortClosed(Status status) {
        return causes(status.getCause()).stream()
                .anyMatch(cause -> cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException));
    }

    /** Returns whether a call failed because its certificate or token was refused. */
    public static boolean refusesCredentials(StatusRuntimeException failure) {
        return failure.getStatus().getCode() == Status.Code.UNAUTHENTICATED
                || causes(failure.getStatus().getCause()).stream()
                        .anyMatch(cause -> ALERT.matcher(String.valueOf(cause.getMessage()))
                                .find());
    }

    private static Optional<ConnectionFault> of(Throwable cause, String gateway, TlsMaterial tls) {
        if (cause instanceof UnresolvedAddressException) {
            return Optional.of(new ConnectionFault(gateway + ": the host name cannot be resolved", true));
        }
        if (cause instanceof ConnectException) {
            return Optional.of(new ConnectionFault(gateway + ": " + firstLine(cause), true));
        }
        if (cause instanceof NotSslRecordException) {
            return permanent(gateway + " does not speak TLS on this port; use the node port (8090 by default)");
        }
        if (cause instanceof GatewayTrustManager.UntrustedException untrusted) {
            return permanent(gateway + " is not trusted: it presented a certificate issued by CA '" + untrusted.issuer()
                    + "'; " + tls.caSource() + " does not contain that CA");
        }
        if (cause instanceof GatewayTrustManager.ValidityException) {
            return Optional.of(new ConnectionFault(gateway + " " + cause.getMessage(), true));
        }
        String text = String.valueOf(cause.getMessage());
        if (text.startsWith("No subject alternative")
                || text.startsWith("No name matching")
                || text.startsWith(HostNames.MISMATCH)) {
            return permanent(gateway + " presented a certificate for a different name: " + firstLine(cause)
                    + " (connect to a name in the certificate, or set the client's serverName)");
        }
        Matcher alert = ALERT.matcher(text);
        return alert.find()
                ? Optional.of(new ConnectionFault(
                        gateway + " " + describeAlert(alert.group(1), tls),
                        false,
                        provesRevocation(cause) ? Failures.REVOKED : null))
                : Optional.empty();
    }

    /**
     * Returns whether the failure is a TLS alert {@code certificate_revoked} that certainly came from the gateway.
     * Anyone on the network could forge an alert during the handshake, so only an alert after the handshake counts. A
     * genuine refusal meets that condition under TLS 1.3, where the gateway checks the client's certificate only after
     * the client has completed its side of the handshake (RFC 8446 §2).
     *
     * <p>Only BoringSSL throws different exceptions for alerts during and after the handshake. With the JDK's own TLS,
     * the result is always false.
     */
    public static boolean provesRevocation(Throwable failure) {
        return causes(failure).stream()
                .anyMatch(cause -> cause instanceof SSLException
                        && !(cause instanceof SSLHandshakeException)
                        && String.valueOf(cause.getMessage()).contains("ALERT_CERTIFICATE_REVOKED"));
    }

    private static String describeAlert(String alert, TlsMaterial tls) {
        return switch (alert.toUpperCase(Locale.ROOT)) {
            case "CERTIFICATE_REQUIRED" -> "requires a client certificate, but received none";
            case "CERTIFICATE_EXPIRED" ->
                "refuses " + tls.certificateSource() + ": the certificate has expired; replace it with a new one";
            case "CERTIFICATE_REVOKED" ->
                "refuses " + tls.certificateSource() + ": the certificate is revoked; obtain a new one";
            case "PROTOCOL_VERSION" -> "accepts neither TLS 1.2 nor TLS 1.3";
            default ->
                "refuses " + tls.certificateSource() + " ("
                        + alert.replace('_', ' ').toLowerCase(Locale.ROOT)
                        + "): check the certificate's CA, name and revocation status; the gateway's log and console"
                        + " show the exact reason";
        };
    }

    private static Optional<ConnectionFault> permanent(String message) {
        return Optional.of(new ConnectionFault(message, false));
    }

    private static String firstLine(Throwable cause) {
        return String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
    }

    public static List<Throwable> causes(@Nullable Throwable first) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = first; cause != null && !causes.contains(cause); cause = cause.getCause()) {
            causes.add(cause);
        }
        return causes;
    }
}
