package io.rollcall.cli.connection;

import io.rollcall.admin.ApiHeaders;
import io.rollcall.admin.Request;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Json;
import io.rollcall.cli.output.Output;
import io.rollcall.client.internal.https.HttpsConnection;
import io.rollcall.client.internal.https.HttpsConnection.Response;
import io.rollcall.net.HostPort;
import io.rollcall.net.Route;
import io.rollcall.process.Build;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Calls the administration API. Every failure is an {@link AdminException}. Not thread-safe. */
public final class AdminClient implements AutoCloseable {

    private static final Duration RETRY_DELAY = Duration.ofMillis(250);
    private static final int ATTEMPTS_BEFORE_NOTICE = 4;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** The time that an attempt gets even if the timeout ends sooner, so that the last one can still succeed. */
    private static final Duration MIN_ATTEMPT_TIME = Duration.ofSeconds(1);

    /**
     * How long a connection is kept for the next request. This is shorter than any proxy's idle timeout, because a
     * change that is sent on a connection that the server has just closed has an unknown outcome.
     */
    private static final Duration MAX_IDLE_TIME = Duration.ofMillis(500);

    /** The bytes per second that the gateway requires of a body. The time for a large one is added to the timeout. */
    private static final int MIN_UPLOAD_RATE = 32 << 10;

    private static final int NO_CONTENT = 204;
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    /** The only release whose responses do not name its version. */
    private static final String FIRST_RELEASE = "3d02498fc";

    /** The start of the JDK's messages for a connection that was closed before its TLS handshake had completed. */
    private static final String HANDSHAKE_CLOSED = "Remote host ";

    private static final String REPLACE_TOKEN =
            "repeat the 'rollcall api-token create' command that wrote the file, or download a new one under Tokens in the console. Only for the admin.json from 'init', run 'rollcall-gateway reset-admin-token' at the gateway";

    /** Waits before the next attempt. */
    interface Pause {
        void await(Duration delay) throws InterruptedException;
    }

    private final AdminFile file;
    private final Duration timeout;
    private final Pause pause;
    private final LongSupplier nanoTime;
    private final SSLContext tls;
    private final Route route;
    private final Output warnings;
    private @Nullable HttpsConnection connection;
    private long idleSince;
    private boolean hasWarned;
    private Duration age = Duration.ZERO;
    private boolean wasUnchanged;

    /** What the last read was about. The user may confirm a change long after it, so the change names this subject. */
    private @Nullable String subject;

    /** @param timeout the limit for each call, including its retries */
    AdminClient(AdminFile file, Duration timeout, Pause pause, LongSupplier nanoTime, Output warnings) {
        this.file = file;
        this.timeout = timeout;
        this.pause = pause;
        this.nanoTime = nanoTime;
        this.warnings = warnings;
        this.route = Route.to(HostPort.parse(URI.create(file.url()).getRawAuthority(), 443));
        this.tls = tls(file);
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

    public AdminFile file() {
        return file;
    }

    /**
     * Returns how outdated the data in the last response may be. This is zero unless the gateway has lost contact with
     * etcd (R2).
     */
    public Duration age() {
        return age;
    }

    /** @param path the path below {@code /api/v1} */
    public <T> Reply<T> get(String path, Class<T> type) {
        return new Reply<>(call(request("GET", path, null), false), type);
    }

    /** Requests a change. */
    public <T> Reply<T> send(String method, String path, Request body, Class<T> type) {
        return sendForOptional(method, path, body, type).orElseThrow(() -> notTheApi(NO_CONTENT, true));
    }

    /** Requests a change whose response has no body. */
    public void send(String method, String path, Request body) {
        call(request(method, path, body), true);
    }

    /** Requests an action whose response has no body, and returns false if the action found nothing to change. */
    public boolean perform(String path, Request body) {
        send("POST", path, body);
        return !wasUnchanged;
    }

    /** Requests a change, and returns empty if the response has no body. */
    public <T> Optional<Reply<T>> sendForOptional(String method, String path, Request body, Class<T> type) {
        return Optional.of(call(request(method, path, body), true))
                .filter(JsonNode::isObject)
                .map(json -> new Reply<>(json, type));
    }

    /**
     * Sends a request for a dry run. If the response is lost, {@link #send} warns that the change may have been
     * applied. This method omits that warning, because a dry run changes nothing.
     */
    public <T> T preview(String path, Request body, Class<T> type) {
        return new Reply<>(call(request("POST", path, body), false), type).value();
    }

    private HttpsConnection.Request request(String method, String path, @Nullable Request body) {
        Map<String, String> headers = new HashMap<>(Map.of("Authorization", "Bearer " + file.token()));
        if (body != null) {
            headers.put("Content-Type", "application/json");
            Optional.ofNullable(subject).ifPresent(seen -> headers.put(ApiHeaders.SUBJECT, seen));
        }
        return new HttpsConnection.Request(method, "/api/v1" + path, headers, body == null ? null : Json.line(body));
    }

    /**
     * Sends a request. So that a change is never applied twice, it is repeated only if no connection was
     * established, or if a rate limit refused it. The retries are limited by time instead of by count, because each
     * attempt can take seconds to fail.
     */
    private JsonNode call(HttpsConnection.Request request, boolean isChange) {
        long deadline = nanoTime.getAsLong() + timeout.toNanos();
        int failedConnections = 0;
        while (true) {
            Response response;
            if (nanoTime.getAsLong() - idleSince > MAX_IDLE_TIME.toNanos()) {
                close();
            }
            boolean isReused = connection != null;
            boolean isConnected = false;
            try {
                HttpsConnection open = connect(deadline);
                isConnected = true;
                response = open.send(
                        request, MAX_RESPONSE_BYTES, attemptTime(deadline).plus(uploadTime(request)));
            } catch (IOException e) {
                close();
                if (isReused && !isChange && !(e instanceof InterruptedIOException)) {
                    continue; // The gateway may have restarted since the last request.
                } else if (isConnected) {
                    throw noResponse(isChange, e instanceof SocketTimeoutException ? timedOut() : innermostMessage(e));
                } else if (!isUnavailable(e) || nanoTime.getAsLong() - deadline >= 0) {
                    throw explain(e);
                } else if (++failedConnections == ATTEMPTS_BEFORE_NOTICE) {
                    warnings.note("Waiting for the gateway at " + file.url() + " to start...");
                }
                await(RETRY_DELAY);
                continue;
            }
            idleSince = nanoTime.getAsLong();
            if (!response.allowsNextRequest()) {
                close();
            }
            Optional<Duration> delay = retryAfter(response);
            if (delay.isEmpty() || delay.get().compareTo(Duration.ofNanos(deadline - nanoTime.getAsLong())) > 0) {
                return body(response, isChange);
            }
            warnings.note("A rate limit of the gateway has been reached. Trying again in "
                    + delay.get().toSeconds() + " s...");
            await(delay.get());
        }
    }

    private HttpsConnection connect(long deadline) throws IOException {
        if (connection == null) {
            connection = new HttpsConnection(route);
            connection.connect(
                    tls, List.of("http/1.1"), Collections.min(List.of(CONNECT_TIMEOUT, attemptTime(deadline))));
        }
        return connection;
    }

    /** Closes the connection, if there is one. The next request opens another. */
    @Override
    public void close() {
        HttpsConnection open = connection;
        connection = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Duration attemptTime(long deadline) {
        return Duration.ofNanos(Math.max(MIN_ATTEMPT_TIME.toNanos(), deadline - nanoTime.getAsLong()));
    }

    private static Duration uploadTime(HttpsConnection.Request request) {
        return Duration.ofSeconds(Objects.requireNonNullElse(request.body(), "").length() / MIN_UPLOAD_RATE);
    }

    private String timedOut() {
        return "the --timeout of " + timeout.toSeconds() + " s has expired";
    }

    private void await(Duration delay) {
        try {
            pause.await(delay);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw noResponse(false, "interrupted");
        }
    }

    /** Returns when a request that a rate limit has refused may be repeated (RFC 6585 §4), or else empty. */
    private static Optional<Duration> retryAfter(Response response) {
        return status(response) == 429
                ? seconds(response, "Retry-After").map(delay -> delay.isZero() ? Duration.ofSeconds(1) : delay)
                : Optional.empty();
    }

    /** Returns 401 also if the gateway limits the rate of invalid tokens, because waiting cannot make a token valid. */
    private static int status(Response response) {
        return response.status() == 429 && response.header("WWW-Authenticate").isPresent() ? 401 : response.status();
    }

    private static Optional<Duration> seconds(Response response, String header) {
        return response.header(header)
                .filter(value -> value.matches("[0-9]{1,9}"))
                .map(value -> Duration.ofSeconds(Long.parseLong(value)));
    }

    /** Returns whether another attempt to connect may reach a gateway. */
    private static boolean isUnavailable(IOException failure) {
        // If the gateway behind a load balancer is down, the load balancer accepts the connection and then closes it
        // during the TLS handshake.
        boolean isClosed = failure instanceof SSLHandshakeException
                && String.valueOf(failure.getMessage()).startsWith(HANDSHAKE_CLOSED);
        return isSilentOrRefused(failure)
                || isClosed
                || (failure instanceof Route.TunnelException tunnel && tunnel.status() >= 500);
    }

    /** A frozen gateway counts as silent, because it never completes the TLS handshake. */
    private static boolean isSilentOrRefused(IOException failure) {
        return failure instanceof SocketTimeoutException || failure instanceof SocketException;
    }

    private JsonNode body(Response response, boolean isChange) {
        wasUnchanged = response.header(ApiHeaders.UNCHANGED).isPresent();
        subject = isChange ? null : response.header(ApiHeaders.SUBJECT).orElse(null);
        Optional<String> expiry = response.header("Rollcall-Token-Expires");
        if (expiry.isPresent() && !hasWarned) {
            hasWarned = true;
            warnings.warn(
                    "the API token in " + file.path() + " expires at " + expiry.get() + "; " + REPLACE_TOKEN, Map.of());
        }
        boolean wasCurrent = age.isZero();
        age = seconds(response, "Age").orElse(Duration.ZERO);
        if (wasCurrent) {
            warnings.warnIfStale(age);
        }
        int status = status(response);
        if (status == NO_CONTENT) {
            return MissingNode.getInstance();
        }
        JsonNode body;
        try {
            body = Json.parse(response.body());
        } catch (JacksonException _) {
            throw notTheApi(status, isChange);
        }
        if (status / 100 == 2 && body.isObject()) {
            return body;
        }
        if (!body.hasNonNull("message")) {
            throw notTheApi(status, isChange);
        }
        String message = body.path("message").asString("");
        String reason = body.path("error").asString("refused");
        throw switch (status) {
            case 400 -> new AdminException(ExitCode.USAGE, reason, message + describeVersions(response));
            case 401 ->
                new AdminException(
                        ExitCode.CREDENTIALS,
                        reason,
                        "the API token in " + file.path() + " is unknown, has expired or was revoked; "
                                + REPLACE_TOKEN);
            case 403 ->
                new AdminException(
                        ExitCode.REFUSED, reason, message + " The command used the API token in " + file.path() + ".");
            case 404 -> new AdminException(ExitCode.NOT_FOUND, reason, message);
            case 429 ->
                new AdminException(
                        ExitCode.REFUSED,
                        reason,
                        message
                                + retryAfter(response)
                                        .map(delay -> " To wait for the remaining " + delay.toSeconds()
                                                + " s, pass a longer --timeout.")
                                        .orElse(""));
            case 503 -> new AdminException(ExitCode.UNREACHABLE, reason, message);
            default -> new AdminException(ExitCode.REFUSED, reason, message);
        };
    }

    /**
     * Returns a sentence for a request that the gateway has not understood, or an empty string if the gateway and this
     * program are of the same build. A gateway of another build may lack a field, a key or a value.
     */
    private static String describeVersions(Response response) {
        Build own = Build.current();
        Build gateway = new Build(
                response.header("Rollcall-Version").orElse(FIRST_RELEASE), response.header("Rollcall-Commit"));
        return gateway.equals(own)
                ? ""
                : " (This program has version " + own + ", but the gateway has version " + gateway
                        + ". If the command is correct, upgrade the older one.)";
    }

    private AdminException notTheApi(int status, boolean isChange) {
        if (status == 502 || status == 504) { // A proxy may have forwarded the request before the gateway failed.
            return noResponse(isChange, "a proxy returned HTTP status " + status);
        }
        String message = file.url() + " returned HTTP status " + status
                + " without a response of the administration API; " + checkUrl()
                + (status < 404 ? ", and that no sign-in proxy intercepts the requests for /api/" : "");
        return status < 500 ? AdminException.wrongServer(message) : unreachable(message);
    }

    /** Explains why no connection was established. The request has not been sent. */
    private AdminException explain(IOException failure) {
        if (failure instanceof UnknownHostException) {
            String remedy =
                    route.proxy().isPresent() ? "correct the proxy's URL, or add the gateway to no_proxy" : checkUrl();
            return unreachable("cannot resolve " + route.firstHop().host() + "; " + remedy);
        }
        if (isSilentOrRefused(failure)) {
            return cannotConnect("start the gateway, or " + checkUrl());
        }
        String cause = innermostMessage(failure);
        if (causedBy(failure, CertificateExpiredException.class)
                || causedBy(failure, CertificateNotYetValidException.class)) {
            return invalidCertificate(
                    "is not valid at this time (" + cause + "); check the clocks and the gateway's certificate");
        }
        if (causedBy(failure, CertPathBuilderException.class) || causedBy(failure, CertPathValidatorException.class)) {
            return invalidCertificate("is not from a trusted CA. Another gateway may be using that port. Otherwise, set"
                    + " ca in " + file.path()
                    + " to the CA that issued it. That is the gateway's CA, unless a proxy serves the URL with its own"
                    + " certificate"
                    + (file.authorities().isEmpty() ? "" : ". For a certificate from a public CA, remove ca"));
        }
        if (causedBy(failure, CertificateException.class)) {
            return invalidCertificate("is not valid for " + route.server().host() + " (" + cause + "); " + checkUrl());
        }
        if (failure instanceof SSLException) {
            return unreachable("the TLS handshake with " + file.url() + " failed (" + cause + "); " + checkUrl());
        }
        return cannotConnect(cause);
    }

    private static String innermostMessage(IOException failure) {
        return causes(failure)
                .map(Throwable::getMessage)
                .filter(Objects::nonNull)
                .reduce((_, inner) -> inner)
                .orElse("");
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
