package io.rollcall.server.api.httpsd;

import io.rollcall.https.ClientIdentityTracker;
import io.rollcall.https.SecurityHeaders;
import io.rollcall.server.ops.watchdog.OutOfMemory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles {@code GET /sd/v1/targets}. Returns 200 with the target list as JSON, or an error status with a one-line
 * message. Prometheus keeps its previous targets if the status is not 200.
 *
 * <p>This is a plain Jetty handler instead of a Javalin route, because Javalin would copy each target list. The handler
 * never blocks on a client.
 */
final class TargetsHandler<C> extends Handler.Abstract {
    static final String PATH = "/sd/v1/targets";

    private static final Logger log = LoggerFactory.getLogger(TargetsHandler.class);

    private final ClientIdentityTracker<C> clients;
    private final HttpSdBackend<C> backend;
    private final Consumer<Error> onError;

    TargetsHandler(ClientIdentityTracker<C> clients, HttpSdBackend<C> backend, Consumer<Error> onError) {
        this.clients = clients;
        this.backend = backend;
        this.onError = onError;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        SecurityHeaders.forEach(Request.getServerName(request), response.getHeaders()::put);
        C client = clients.of(request);
        ResponseWriter writer =
                new ResponseWriter(response, callback, onError, client == null ? null : backend.namespace(client));
        if (!PATH.equals(Request.getPathInContext(request))) {
            writer.refuse(HttpStatus.NOT_FOUND_404, "unknown path; targets are served at " + PATH, Duration.ZERO);
        } else if (!HttpMethod.GET.is(request.getMethod()) && !HttpMethod.HEAD.is(request.getMethod())) {
            response.getHeaders().put(HttpHeader.ALLOW, "GET, HEAD");
            writer.refuse(HttpStatus.METHOD_NOT_ALLOWED_405, "method not allowed; use GET or HEAD", Duration.ZERO);
        } else {
            queryBackend(request, client, writer);
        }
        return true;
    }

    private void queryBackend(Request request, @Nullable C client, ResponseWriter writer) {
        Map<String, List<String>> parameters = new HashMap<>();
        try {
            Request.extractQueryParameters(request)
                    .forEach(parameter -> parameters.put(parameter.getName(), parameter.getValues()));
        } catch (RuntimeException e) {
            writer.refuse(
                    HttpStatus.BAD_REQUEST_400,
                    "the URL's query string cannot be decoded (expected: percent-encoded UTF-8)",
                    Duration.ZERO);
            return;
        }
        try {
            HttpSdBackend.Request backendRequest = new HttpSdBackend.Request(
                    request.getConnectionMetaData().getRemoteSocketAddress(),
                    request.getHeaders().getValuesList(HttpHeader.AUTHORIZATION),
                    parameters);
            backend.targets(backendRequest, client, writer);
        } catch (RuntimeException | Error e) {
            writer.failed(e);
        }
    }

    /** Writes the response to one request. */
    private record ResponseWriter(
            Response response,
            Callback callback,
            Consumer<Error> onError,
            @Nullable String namespace) implements HttpSdBackend.Reply {
        @Override
        public void targets(ByteBuffer json, Duration age, Runnable onSent) {
            if (!age.isZero()) {
                response.getHeaders().put(HttpHeader.AGE, age.toSeconds()); // RFC 9111 §5.1
            }
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
            response.getHeaders().put(HttpHeader.CONTENT_LENGTH, json.remaining());
            response.write(true, json, Callback.from(onSent, callback));
        }

        @Override
        public void refuse(int status, String message, Duration retryAfter) {
            response.setStatus(status);
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/plain; charset=utf-8");
            if (status == HttpStatus.UNAUTHORIZED_401) {
                response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer");
            }
            if (!retryAfter.isZero()) {
                long secondsRoundedUp = retryAfter.plusSeconds(1).minusNanos(1).toSeconds();
                response.getHeaders().put(HttpHeader.RETRY_AFTER, secondsRoundedUp);
            }
            response.write(true, StandardCharsets.UTF_8.encode(message + "\n"), callback);
        }

        @Override
        public void failed(Throwable thrown) {
            var unused = OutOfMemory.exitOrRefuse(thrown); // The error may be wrapped in an exception.
            if (thrown instanceof Error error) {
                onError.accept(error);
            }
            log.atError().addKeyValue("namespace", namespace).setCause(thrown).log("An http_sd request failed");
            refuse(
                    HttpStatus.INTERNAL_SERVER_ERROR_500,
                    "internal error; see the gateway's log for details",
                    Duration.ZERO);
        }
    }
}
