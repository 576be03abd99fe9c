package io.rollcall.server.access.https;

import io.rollcall.net.HostPort;
import io.rollcall.tls.ServerTrust;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.CompletableResponseListener;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.HttpProxy;
import org.eclipse.jetty.client.HttpResponseException;
import org.eclipse.jetty.client.ProxyAuthenticationProtocolHandler;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.WWWAuthenticationProtocolHandler;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.util.Promise;
import org.eclipse.jetty.util.SocketAddressResolver;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client for servers that the gateway cannot rely on, such as a tenant's token issuer. Thread-safe.
 *
 * <p>A slow or malicious server must not tie up the gateway (I4). A request is therefore aborted when it times out,
 * when the response exceeds 256 KiB, or when the calling thread is interrupted. These limits do not apply to the DNS
 * lookup, which takes as long as the system's resolver allows.
 *
 * <p>Requests are rare, so each one has its own connection and threads, which end with the request. Requests go through
 * the proxy that {@link OutboundProxy} selects, and do not follow redirects.
 *
 * @param trustSetting the name of the setting that specifies the server's CA, for error messages
 */
public record BoundedHttpClient(ServerTrust trust, String trustSetting, Duration timeout) {
    private static final int MAX_BODY_BYTES = 256 << 10;
    private static final int MAX_HEADER_BYTES = 32 << 10;
    private static final int MAX_THREADS = 4;

    /** @param body decoded as UTF-8, the encoding of JSON (RFC 8259 §8.1) */
    public record Response(int status, @Nullable String contentType, String body) {}

    /** Creates a client with a timeout of five seconds. */
    public BoundedHttpClient(ServerTrust trust, String trustSetting) {
        this(trust, trustSetting, Duration.ofSeconds(5));
    }

    /**
     * Sends a GET request, and returns the body of the response.
     *
     * @throws IOException if the request fails or the status is not 2xx
     */
    public String get(URL address, Map<String, String> headers) throws IOException {
        Response response = send(address, headers, null);
        if (!HttpStatus.isSuccess(response.status())) {
            throw new IOException("HTTP status " + response.status());
        }
        return response.body();
    }

    /**
     * Sends a POST request if there is a body, and a GET request otherwise.
     *
     * @throws IOException if no complete response arrives; the message is suitable for operators
     */
    public Response send(URL address, Map<String, String> headers, @Nullable String body) throws IOException {
        return send(address, headers, body, OutboundProxy.OF_THIS_PROCESS);
    }

    @SuppressWarnings("try") // An InterruptedException from close() is handled below.
    Response send(URL address, Map<String, String> headers, @Nullable String body, OutboundProxy proxies)
            throws IOException {
        String via = "";
        try (HttpClient client = new HttpClient()) {
            Optional<HostPort> proxy = proxies.select(address.toURI());
            if (proxy.isPresent()) {
                via = " (through the proxy " + proxy.get() + ")";
                useProxy(client, proxy.get(), proxies.authorization());
            }
            start(client);
            Request request = client.newRequest(address.toURI()).headers(fields -> headers.forEach(fields::put));
            if (body != null) {
                request.method(HttpMethod.POST).body(new BytesRequestContent(body.getBytes(StandardCharsets.UTF_8)));
            }
            ContentResponse response = new CompletableResponseListener(request, MAX_BODY_BYTES)
                    .send()
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return new Response(
                    response.getStatus(),
                    response.getHeaders().get(HttpHeader.CONTENT_TYPE),
                    new String(response.getContent(), StandardCharsets.UTF_8));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("canceled");
        } catch (TimeoutException e) {
            throw new IOException("timed out after " + timeout.toSeconds() + " s" + via, e);
        } catch (Exception e) {
            IOException failure = explain(e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e);
            throw via.isEmpty() ? failure : new IOException(failure.getMessage() + via, failure);
        }
    }

    private static void useProxy(HttpClient client, HostPort proxy, Optional<String> authorization) {
        client.getProxyConfiguration().addProxy(new HttpProxy(proxy.host(), proxy.port()));
        // Add the proxy's password only to the CONNECT request that opens the tunnel. All other requests pass through
        // the tunnel, and would reveal the password to the server.
        authorization.ifPresent(value -> client.getRequestListeners().addBeginListener(request -> {
            if (HttpMethod.CONNECT.is(request.getMethod())) {
                request.headers(fields -> fields.put(HttpHeader.PROXY_AUTHORIZATION, value));
            }
        }));
    }

    private void start(HttpClient client) throws Exception {
        SslContextFactory.Client tls = new SslContextFactory.Client();
        tls.setSslContext(trust.sslContext());
        client.setSslContextFactory(tls);
        client.setExecutor(new QueuedThreadPool(MAX_THREADS, 1));
        client.setSocketAddressResolver((host, port, context, promise) -> new SocketAddressResolver.Sync()
                .resolve(
                        host,
                        port,
                        context,
                        Promise.from(
                                addresses -> {
                                    // Jetty tries the addresses in turn. One that drops packets must leave time for the
                                    // others.
                                    if (addresses.size() > 1) {
                                        client.setConnectTimeout(timeout.toMillis() / addresses.size());
                                    }
                                    promise.succeeded(addresses);
                                },
                                promise::failed)));
        client.setMaxResponseHeadersSize(MAX_HEADER_BYTES);
        client.setFollowRedirects(false);
        client.start();
        client.getContentDecoderFactories().clear();
        // Jetty's authentication handlers fail the request if a 401 or 407 response has no challenge header, such as
        // WWW-Authenticate. OIDC providers send 401 responses without that header. Remove the handlers, so that the
        // caller receives those responses instead of an exception.
        client.getProtocolHandlers().remove(WWWAuthenticationProtocolHandler.NAME);
        client.getProtocolHandlers().remove(ProxyAuthenticationProtocolHandler.NAME);
    }

    private IOException explain(Throwable failure) {
        if (failure instanceof SSLException refused) {
            return trust.explain(refused, trustSetting);
        }
        if (failure instanceof HttpResponseException refused
                && HttpMethod.CONNECT.is(refused.getResponse().getRequest().getMethod())
                && refused.getResponse().getStatus() > 0) {
            return new IOException(
                    "no tunnel was opened: HTTP status " + refused.getResponse().getStatus(), failure);
        }
        // If the server's response is malformed or cut short, Jetty's exception has no message, or one that dumps the
        // connection's internal state. Neither would help an operator, so detect these cases and replace the message.
        boolean isInvalid = failure.getMessage() == null
                || failure instanceof EOFException
                || failure instanceof HttpResponseException;
        return new IOException(isInvalid ? "the response is incomplete or invalid" : failure.getMessage(), failure);
    }
}
