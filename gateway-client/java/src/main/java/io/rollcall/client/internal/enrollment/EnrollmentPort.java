package io.rollcall.client.internal.enrollment;

import static io.rollcall.client.internal.enrollment.EnrollmentFailures.permanent;

import io.rollcall.client.EnrollmentException;
import io.rollcall.client.internal.connection.ConnectionFault;
import io.rollcall.client.internal.credentials.GatewayTrustManager;
import io.rollcall.client.internal.credentials.JsonFields;
import io.rollcall.client.internal.https.HttpsConnection;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.net.Route;
import io.rollcall.pem.Pem;
import io.rollcall.pem.PemException;
import io.rollcall.protocol.KeyFingerprint;
import io.rollcall.text.Printable;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Calls the enrollment port of one gateway. On failure, each method throws an {@link EnrollmentException} whose message
 * says what to fix.
 */
record EnrollmentPort(HostPort address, Clock clock) {
    /** The maximum length of text from the server that an error message quotes. */
    static final int MAX_QUOTED_LENGTH = 400;

    static final String IF_MOVED =
            "; if an enrolled node has missed a move, run 'rollcall enroll --credentials DIR --enroll-address HOST'";

    private static final int MAX_RESPONSE_BYTES = 256 << 10;
    private static final Pattern ERROR_CODE = Pattern.compile("[a-z_]{1,64}");
    /** Matches the JDK's messages for a port that uses no TLS, requires a client certificate or requires HTTP/2. */
    private static final Pattern OTHER_PROTOCOL =
            Pattern.compile("unrecognized SSL message|certificate_required|bad_certificate|no_application_protocol");

    /**
     * Downloads the gateway's CA certificates over an unauthenticated connection, and returns only the one whose key
     * has the fingerprint {@code pin} from the join token (E3).
     */
    X509Certificate fetchCa(String pin, Duration timeout) {
        long start = System.nanoTime();
        try (HttpsConnection connection = new HttpsConnection(Route.to(address))) {
            connection.connectToAnyName(tls(new TrustAnyServer()), timeout);
            HttpsConnection.Request get = new HttpsConnection.Request("GET", "/v1/ca", Map.of(), null);
            HttpsConnection.Response response = connection.send(get, MAX_RESPONSE_BYTES, remaining(timeout, start));
            return Pem.certificates(bodyOf(response, false)).stream()
                    .filter(ca -> KeyFingerprint.of(ca.getPublicKey()).equals(pin))
                    .findFirst()
                    .orElseThrow(() -> permanent(
                            EnrollmentFailures.UNTRUSTED_SERVER,
                            "the CA of " + address + " does not match the pin in the join token, so the token was not"
                                    + " sent; the token is for another gateway, or a proxy intercepts the connection"));
        } catch (PemException _) {
            throw wrongPort("it sent no CA certificate");
        } catch (IOException e) {
            throw describe(e, "the join token");
        }
    }

    /**
     * Sends the request if one of the given CAs has issued the server's certificate for this address.
     *
     * @param source the origin of the CAs, for error messages
     */
    EnrollmentReply send(EnrollmentRequest request, List<X509Certificate> cas, String source, Duration timeout) {
        long start = System.nanoTime();
        try (HttpsConnection connection = new HttpsConnection(Route.to(address))) {
            connection.connect(tls(GatewayTrustManager.of(cas)), List.of(), timeout);
            HttpsConnection.Request post = new HttpsConnection.Request(
                    "POST", "/v1/enroll", Map.of("Content-Type", "application/jose"), request.sign(clock.instant()));
            HttpsConnection.Response response = connection.send(post, MAX_RESPONSE_BYTES, remaining(timeout, start));
            return EnrollmentReply.parse(bodyOf(response, true), address, request, clock.instant());
        } catch (IOException e) {
            throw describe(e, source);
        }
    }

    private static Duration remaining(Duration timeout, long startNanos) {
        return timeout.minusNanos(System.nanoTime() - startNanos);
    }

    private static SSLContext tls(X509TrustManager trust) {
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, new TrustManager[] {trust}, null);
            return tls;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not support TLS", e);
        }
    }

    /**
     * Returns the body of a successful response, and throws for any other response.
     *
     * @param isAuthenticated whether TLS has proved that the server is the gateway. Only then are its error code and
     *     message passed on, because an impostor could give harmful advice.
     */
    private byte[] bodyOf(HttpsConnection.Response response, boolean isAuthenticated) {
        if (response.status() == 200) {
            return response.body();
        }
        boolean isTransient = response.status() == 429 || response.status() >= 500;
        Optional<EnrollmentException> refusal =
                isAuthenticated ? refusal(response.body(), isTransient) : Optional.empty();
        throw refusal.orElseGet(() -> isTransient
                ? unreachable("it is unavailable or overloaded (HTTP status " + response.status() + ")")
                : wrongPort("it responded with HTTP status " + response.status()));
    }

    private Optional<EnrollmentException> refusal(byte[] body, boolean isTransient) {
        JsonFields error;
        try {
            error = JsonFields.parse(body);
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // The limits of the HTTP server produce errors in plain text.
        }
        String text = Printable.line(error.optionalText("message").orElse("no details"), MAX_QUOTED_LENGTH);
        return error.optionalText("error")
                .filter(ERROR_CODE.asMatchPredicate())
                .map(code -> new EnrollmentException(
                        code,
                        isTransient || code.equals(EnrollmentFailures.CLOCK_SKEW),
                        "gateway " + address + " refused the request (" + code + "): " + text,
                        null));
    }

    private EnrollmentException describe(IOException failure, String caSource) {
        if (failure instanceof HttpsConnection.WrongHostNameException) {
            return permanent(
                    EnrollmentFailures.WRONG_HOST_NAME,
                    "the certificate of gateway " + address + " is not valid for the name " + address.host()
                            + "; correct the gateway's public-addresses or enroll-addresses and create a new join token,"
                            + " or add that name to its certificate" + IF_MOVED);
        }
        List<Throwable> causes = ConnectionFault.causes(failure);
        if (causes.stream()
                .anyMatch(cause -> cause instanceof GatewayTrustManager.ValidityException
                        || cause instanceof CertificateNotYetValidException)) {
            return EnrollmentFailures.clockSkew(
                    "the certificate of gateway " + address + " has expired or is not valid yet; check this machine's"
                            + " clock, which shows " + clock.instant() + ", or renew the gateway's certificate");
        }
        if (failure instanceof SSLException && causes.stream().anyMatch(CertificateException.class::isInstance)) {
            return permanent(
                    EnrollmentFailures.UNTRUSTED_SERVER,
                    "the CA in " + caSource + " did not issue the certificate of " + address + ", so the request was"
                            + " not sent; check the gateway's tls-ca setting, and that no proxy intercepts the"
                            + " connection");
        }
        String text = Printable.line(String.valueOf(failure.getMessage()), MAX_QUOTED_LENGTH);
        if (failure instanceof ProtocolException || OTHER_PROTOCOL.matcher(text).find()) {
            return wrongPort(text);
        }
        if (failure instanceof UnknownHostException) {
            return unreachable("the host name cannot be resolved; check this machine's DNS, or correct the gateway's"
                    + " public-addresses and create a new join token" + IF_MOVED);
        }
        String firewall = Host.isLoopback(address.host()) ? "" : ", and that no firewall blocks its enroll-port";
        return unreachable((failure instanceof SocketTimeoutException ? "no response in time" : text)
                + "; check that the gateway is running" + firewall + IF_MOVED);
    }

    private EnrollmentException unreachable(String cause) {
        return new EnrollmentException(
                EnrollmentFailures.UNREACHABLE,
                true,
                "cannot reach gateway " + address + Route.to(address).via() + ": " + cause,
                null);
    }

    private EnrollmentException wrongPort(String cause) {
        return permanent(
                EnrollmentFailures.WRONG_PORT,
                address + " is not an enrollment port (" + cause + "); the gateway's enroll-addresses setting must"
                        + " lead to its enroll-port, which is 8091 by default");
    }

    private static final class TrustAnyServer implements X509TrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("this trust manager is only for servers");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
