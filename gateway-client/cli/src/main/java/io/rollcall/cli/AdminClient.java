package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.rollcall.net.HostPort;
import io.rollcall.net.Route;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;

/** Calls the administration API. Every failure is an {@link AdminException}. */
final class AdminClient {

    /**
     * How long to retry a gateway that cannot be reached. If a script has just started the gateway, it needs a few
     * seconds before it listens.
     */
    static final Duration RETRY_TIMEOUT = Duration.ofSeconds(15);

    static final Duration RETRY_DELAY = Duration.ofMillis(250);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /**
     * The start of the JDK's error message when an HTTP proxy does not open the requested tunnel. The rest of the
     * message is the proxy's HTTP status code.
     */
    private static final String TUNNEL_FAILED = "Tunnel failed, got: ";

    /** The start of the JDK's messages for a connection that was closed before its TLS handshake had completed. */
    private static final String HANDSHAKE_CLOSED = "Remote host ";

    private static final String REPLACE_TOKEN =
            "download a new file under Tokens in the console, or run 'rollcall-gateway reset-admin-token' at the gateway";

    /** Waits before the next attempt to connect. */
    interface Pause {
        /** @param failures the number of attempts so far */
        void await(int failures) throws InterruptedException;
    }

    private final AdminFile file;
    private final Pause pause;
    private final LongSupplier nanoTime;
    private final HttpClient http;
    private final Route route;
    private final Output warnings;
    private boolean hasWarned;
    private Duration age = Duration.ZERO;

    AdminClient(AdminFile file, Pause pause, LongSupplier nanoTime, Output warnings) {
        this.nanoTime = nanoTime;
        this.warnings = warnings;
        this.file = file;
        this.pause = pause;
        URI url = URI.create(file.url() + "/");
        this.route = Route.to(HostPort.parse(url.getRawAuthority(), 443));
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .sslContext(new Http1SslContext(tls(file)))
                .build();
    }

    private static SSLContext tls(AdminFile file) {
        try {
            if (file.authorities().isEmpty()) {
                return SSLContext.getDefault();
            }
            // If the gateway has the setting console-certificate, the console has two certificates: the configured one,
            // and one from the gateway's CA. It presents the latter only to a client that names the gateway's CA in the
            // TLS extension certificate_authorities (RFC 8446 §4.2.4), so enable that extension. The JDK reads this
            // system property only once, before its first handshake.
            System.getProperties().putIfAbsent("jdk.tls.client.enableCAExtension", "true");
            return ServerTrust.in(file.path().toString(), file.authorities()).sslContext();
        } catch (GeneralSecurityException e) {
            throw new AdminException(ExitCode.CREDENTIALS, file.path() + ": cannot use the CA: " + e.getMessage());
        }
    }

    AdminFile file() {
        return file;
    }

    /**
     * Returns how outdated the data in the last response may be. This is zero unless the gateway has lost contact with
     * etcd (R2).
     */
    Duration age() {
        return age;
    }

    /** @param path the path below {@code /api/v1} */
    JsonNode get(String path) {
        return call(request(path).GET().build(), false);
    }

    /** Requests a change, and returns the response's body, or Jackson's {@code MissingNode} if the body is empty. */
    JsonNode send(String method, String path, Map<String, ?> body) {
        return call(request(method, path, body), true);
    }

    /**
     * Sends a request for a dry run. If the response is lost, {@link #send} warns that the change may have been
     * applied. This method omits that warning, because a dry run changes nothing.
     */
    JsonNode preview(String path, Map<String, ?> body) {
        return call(request("POST", path, body), false);
    }

    private HttpRequest request(String method, String path, Map<String, ?> body) {
        return request(path)
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(Json.line(body)))
                .build();
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(file.url() + "/api/v1" + path));
        // Pass the proxy's credentials in a header, which the JDK sends only to the proxy. The usual way is an
        // Authenticator, but if the HTTP client has one, Java 17 drops the Authorization header that carries the API
        // token.
        route.proxyCredentials()
                .map(it -> (it.getUserName() + ":" + new String(it.getPassword())).getBytes(StandardCharsets.UTF_8))
                .map(Base64.getEncoder()::encodeToString)
                .ifPresent(encoded -> request.header("Proxy-Authorization", "Basic " + encoded));
        return request.header("Authorization", "Bearer " + file.token());
    }

    /**
     * Sends a request, and repeats it only if no connection was established, so that a change is never applied twice.
     * The retries are limited by time instead of by count, because each attempt can take seconds to fail.
     */
    private JsonNode call(HttpRequest request, boolean isChange) {
        long start = nanoTime.getAsLong();
        try {
            for (int attempt = 1; ; attempt++) {
                try {
                    return body(
                            http.sendAsync(request, BodyHandlers.ofByteArray())
                                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                            isChange);
                } catch (ExecutionException e) {
                    if (!isUnavailable(e) || nanoTime.getAsLong() - start >= RETRY_TIMEOUT.toNanos()) {
                        throw explain(request, isChange, e);
                    }
                    pause.await(attempt);
                }
            }
        } catch (TimeoutException e) {
            throw noResponse(isChange, "timed out after " + TIMEOUT.toSeconds() + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw noResponse(isChange, "interrupted");
        }
    }

    /** Returns whether no connection was established, and another attempt may reach a gateway. */
    private static boolean isUnavailable(ExecutionException failure) {
        // A frozen gateway never completes the TLS handshake. That case also shows up as a connect timeout, because the
        // timeout includes the handshake.
        boolean isSilentOrRefused = causedBy(failure, HttpConnectTimeoutException.class)
                || (causedBy(failure, ConnectException.class) && !causedBy(failure, UnresolvedAddressException.class));
        // If the gateway behind a load balancer is down, the load balancer accepts the connection and then closes it
        // during the TLS handshake.
        boolean isClosed = causes(failure)
                .anyMatch(cause -> cause instanceof SSLHandshakeException
                        && String.valueOf(cause.getMessage()).startsWith(HANDSHAKE_CLOSED));
        // If an HTTP proxy cannot connect to the gateway, it responds to the tunnel request with a 5xx status.
        return isSilentOrRefused
                || isClosed
                || String.valueOf(failure.getMessage()).contains(TUNNEL_FAILED + "5");
    }

    private JsonNode body(HttpResponse<byte[]> response, boolean isChange) {
        Optional<String> expiry = response.headers().firstValue("Rollcall-Token-Expires");
        if (expiry.isPresent() && !hasWarned) {
            hasWarned = true;
            warnings.warn(
                    "the API token in " + file.path() + " expires at " + expiry.get() + "; " + REPLACE_TOKEN, Map.of());
        }
        boolean wasCurrent = age.isZero();
        age = Duration.ofSeconds(response.headers().firstValueAsLong("Age").orElse(0));
        if (wasCurrent) {
            warnings.warnIfStale(age);
        }
        int status = response.statusCode();
        if (status == 407) {
            throw cannotConnect("the proxy requires a valid user and password (HTTP status 407)");
        }
        if (status == 204) {
            return MissingNode.getInstance();
        }
        JsonNode body;
        try {
            body = Json.parse(response.body());
        } catch (IOException e) {
            throw notTheApi(status, isChange);
        }
        if (status / 100 == 2 && body.isObject()) {
            return body;
        }
        if (!body.hasNonNull("message")) {
            throw notTheApi(status, isChange);
        }
        String message = body.path("message").asText();
        String reason = body.path("error").asText("refused");
        throw switch (status) {
            case 400 -> new AdminException(ExitCode.USAGE, reason, message);
            case 401 ->
                new AdminException(
                        ExitCode.CREDENTIALS,
                        reason,
                        "the API token in " + file.path() + " is unknown or has expired; " + REPLACE_TOKEN);
            case 403 ->
                new AdminException(
                        ExitCode.REFUSED, reason, message + " The API token in " + file.path() + " lacks that role.");
            case 404 -> new AdminException(ExitCode.NOT_FOUND, reason, message);
            case 503 -> new AdminException(ExitCode.UNREACHABLE, reason, message);
            default -> new AdminException(ExitCode.REFUSED, reason, message);
        };
    }

    private AdminException notTheApi(int status, boolean isChange) {
        if (status == 502 || status == 504) { // A proxy may have forwarded the request before the gateway failed.
            return noResponse(isChange, "a proxy returned HTTP status " + status);
        }
        return unreachable(file.url() + " returned HTTP status " + status
                + " without a response of the administration API; " + checkUrl()
                + (status < 404 ? ", and that no sign-in proxy intercepts the requests for /api/" : ""));
    }

    private AdminException explain(HttpRequest request, boolean isChange, ExecutionException failure) {
        if (causedBy(failure, UnresolvedAddressException.class)) {
            String remedy =
                    route.proxy().isPresent() ? "correct the proxy's URL, or add the gateway to no_proxy" : checkUrl();
            return unreachable("cannot resolve " + route.firstHop().host() + "; " + remedy);
        }
        if (causedBy(failure, ConnectException.class) || causedBy(failure, HttpConnectTimeoutException.class)) {
            return cannotConnect("start the gateway, or " + checkUrl());
        }
        String cause = causes(failure)
                .map(Throwable::getMessage)
                .filter(Objects::nonNull)
                .reduce((outer, inner) -> inner)
                .orElse("");
        if (causedBy(failure, CertificateExpiredException.class)
                || causedBy(failure, CertificateNotYetValidException.class)) {
            return invalidCertificate(
                    "is not valid at this time (" + cause + "); check the clocks and the gateway's certificate");
        }
        if (causedBy(failure, CertPathBuilderException.class) || causedBy(failure, CertPathValidatorException.class)) {
            return invalidCertificate("is not from a trusted CA; set ca in " + file.path()
                    + " to the CA that issued it. That is the gateway's CA, unless a proxy serves the URL with its own"
                    + " certificate"
                    + (file.authorities().isEmpty() ? "" : ". For a certificate from a public CA, remove ca"));
        }
        if (causedBy(failure, CertificateException.class)) {
            return invalidCertificate(
                    "is not valid for " + request.uri().getHost() + " (" + cause + "); " + checkUrl());
        }
        if (causedBy(failure, SSLHandshakeException.class)) {
            return unreachable("the TLS handshake with " + file.url() + " failed (" + cause + "); " + checkUrl());
        }
        return cause.startsWith(TUNNEL_FAILED) ? cannotConnect(cause) : noResponse(isChange, cause);
    }

    private AdminException invalidCertificate(String problem) {
        return new AdminException(ExitCode.CREDENTIALS, "the certificate of " + file.url() + " " + problem);
    }

    private static AdminException unreachable(String message) {
        return new AdminException(ExitCode.UNREACHABLE, message);
    }

    private AdminException cannotConnect(String detail) {
        return unreachable("cannot connect to " + file.url() + route.via() + "; " + detail);
    }

    private AdminException noResponse(boolean isChange, String cause) {
        return new AdminException(
                ExitCode.UNREACHABLE,
                isChange ? "outcome_unknown" : "unreachable",
                "no response from " + file.url() + " (" + cause + ")"
                        + (isChange ? ", so the change may have been applied anyway" : "") + "; "
                        + checkUrl());
    }

    private String checkUrl() {
        return "check that the url in " + file.path() + " is the console's";
    }

    private static boolean causedBy(Throwable failure, Class<? extends Throwable> type) {
        return causes(failure).anyMatch(type::isInstance);
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }
}
