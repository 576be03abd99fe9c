package io.rollcall.client.internal.https;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.rollcall.client.internal.concurrent.SharedThreads;
import io.rollcall.net.Route;
import io.rollcall.tls.HostNames;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * A TLS connection for HTTP/1.1 requests, with limits on the time and on the size of each response. Call one of the
 * methods that connect, then {@link #send}, and then {@link #close}, all on one thread. A request is never repeated or
 * redirected, so the server cannot have received it unless {@code send} was called.
 *
 * <p>The JDK's two HTTP clients are unsuitable, because in JDK 25 they connect only to the first IP address of a host
 * name.
 *
 * <p>The blocking methods throw {@link SocketTimeoutException} when their timeout expires, and
 * {@link InterruptedIOException} if the thread is interrupted.
 */
public final class HttpsConnection implements Closeable {
    private static final int MAX_HEADER_BYTES = 64 << 10;
    private static final Pattern SINGLE_LABEL = Pattern.compile("[a-z]([a-z0-9-]{0,61}[a-z0-9])?");

    private final Route route;
    private volatile @Nullable Socket socket;
    private volatile boolean isClosed;
    private @Nullable SSLSocket connection;

    /**
     * @param path the path and the query, which must be valid in a URI
     * @param headers header fields, whose values must be printable ASCII
     * @param body sent as UTF-8, or null for a request without a body
     */
    public record Request(
            String method,
            String path,
            Map<String, String> headers,
            @Nullable String body) {
        public Request {
            path = URI.create(path).toASCIIString();
        }

        /** Omits the headers and the body, which contain secrets. */
        @Override
        public String toString() {
            return method + " " + path;
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // Responses are never compared.
    public record Response(int status, HttpHeaders headers, byte[] body, boolean allowsNextRequest) {
        public Optional<String> header(String name) {
            return Optional.ofNullable(headers.get(name));
        }
    }

    /** Thrown when a trusted CA issued the server's certificate, but not for the host in the address. */
    public static final class WrongHostNameException extends IOException {
        private WrongHostNameException(Throwable cause) {
            super(cause.getMessage(), cause);
        }
    }

    public HttpsConnection(Route route) {
        this.route = route;
    }

    /**
     * Connects, and verifies that the context trusts the server's certificate, and that the certificate names the host.
     *
     * @param protocols the protocols to offer in ALPN (RFC 7301). A load balancer that serves all of the gateway's
     *     ports at one address sends {@code http/1.1} to the console, and a client that offers none to enrollment.
     */
    public void connect(SSLContext tls, List<String> protocols, Duration timeout) throws IOException {
        connection = await(() -> handshake(tls, protocols, true, timeout), timeout);
    }

    /** Connects without checking the host name. The caller must send no secret, and must verify the response. */
    public void connectToAnyName(SSLContext tls, Duration timeout) throws IOException {
        connection = await(() -> handshake(tls, List.of(), false, timeout), timeout);
    }

    private SSLSocket handshake(SSLContext context, List<String> protocols, boolean checksName, Duration timeout)
            throws IOException {
        Socket plain = route.connect(timeout);
        socket = plain;
        if (isClosed) {
            plain.close(); // The caller has stopped waiting, and close() may not have seen this socket.
        }
        String host = route.server().host().replaceFirst("\\.$", "");
        SSLSocket tls = (SSLSocket) context.getSocketFactory()
                .createSocket(plain, host, route.server().port(), true);
        // The JDK never matches a name with an underscore, so such a name is checked after the handshake.
        boolean hasUnderscore = host.contains("_");
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(checksName && !hasUnderscore ? "HTTPS" : null);
        parameters.setApplicationProtocols(protocols.toArray(String[]::new));
        if (SINGLE_LABEL.matcher(host).matches()) { // By default, the JDK sends only a name that contains a dot.
            parameters.setServerNames(List.of(new SNIHostName(host)));
        }
        tls.setSSLParameters(parameters);
        try {
            tls.startHandshake();
            if (checksName && hasUnderscore) {
                HostNames.verify(host, (X509Certificate) tls.getSession().getPeerCertificates()[0]);
            }
            return tls;
        } catch (CertificateException e) {
            throw new WrongHostNameException(e);
        } catch (SSLHandshakeException e) {
            // The JDK reports a wrong name with this very class, and every fault of the chain with a subclass.
            Throwable cause = e.getCause();
            throw cause != null && cause.getClass() == CertificateException.class
                    ? new WrongHostNameException(cause)
                    : e;
        }
    }

    /**
     * Sends the request, and returns the response. May be called again if {@link Response#allowsNextRequest} is true.
     *
     * @param maxBytes the maximum size of the response, including its headers
     * @throws ProtocolException if the response is too large, or is not HTTP
     */
    public Response send(Request request, int maxBytes, Duration timeout) throws IOException {
        SSLSocket tls = Objects.requireNonNull(connection, "not connected");
        return await(
                () -> {
                    tls.getOutputStream().write(encode(request));
                    return read(tls.getInputStream(), maxBytes);
                },
                timeout);
    }

    private byte[] encode(Request request) {
        StringBuilder text = new StringBuilder(request.method() + " " + request.path() + " HTTP/1.1\r\n");
        text.append("Host: " + route.server().toString().replaceFirst(":443$", "") + "\r\n");
        text.append("User-Agent: rollcall\r\n");
        request.headers().forEach((name, value) -> text.append(name + ": " + value + "\r\n"));
        String body = request.body();
        if (body != null) {
            text.append("Content-Length: " + body.getBytes(StandardCharsets.UTF_8).length + "\r\n");
        }
        return (text + "\r\n" + Objects.requireNonNullElse(body, "")).getBytes(StandardCharsets.UTF_8);
    }

    private static Response read(InputStream in, int maxBytes) throws IOException {
        // An embedded channel runs Netty's parser on this thread, without an event loop or a socket of its own.
        EmbeddedChannel parser = new EmbeddedChannel(
                new HttpResponseDecoder(new HttpDecoderConfig().setMaxHeaderSize(MAX_HEADER_BYTES)));
        parser.config().setAllocator(new UnpooledByteBufAllocator(false));
        try {
            ResponseParts parts = new ResponseParts();
            byte[] buffer = new byte[16 << 10];
            long received = 0;
            while (parser.isOpen()) {
                int count = in.read(buffer);
                if (count < 0) {
                    parser.finish(); // This completes a response that has no length.
                } else {
                    received += count;
                    if (received > maxBytes) {
                        throw new ProtocolException("the response exceeds " + (maxBytes >> 10) + " KiB");
                    }
                    parser.writeInbound(Unpooled.copiedBuffer(buffer, 0, count));
                }
                for (HttpObject part = parser.readInbound(); part != null; part = parser.readInbound()) {
                    Response response = parts.add(part, parser.isOpen());
                    if (response != null) {
                        return response;
                    }
                }
            }
            throw incomplete();
        } finally {
            parser.finishAndReleaseAll();
        }
    }

    private static IOException incomplete() {
        return new EOFException("the connection closed before the response was complete");
    }

    /** Assembles the parser's output. */
    private static final class ResponseParts {
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private @Nullable HttpResponse head;

        /** Releases the part, and returns the response if it is now complete. Skips interim (1xx) responses. */
        @Nullable
        Response add(HttpObject part, boolean isOpen) throws IOException {
            try {
                if (part.decoderResult().isFailure()) {
                    // Omit the parser's message, which quotes the server.
                    throw part.decoderResult().cause() instanceof PrematureChannelClosureException
                            ? incomplete()
                            : new ProtocolException("the response is not valid HTTP");
                }
                if (part instanceof HttpResponse first) {
                    head = first;
                }
                if (part instanceof HttpContent content) {
                    body.writeBytes(ByteBufUtil.getBytes(content.content()));
                }
                return part instanceof LastHttpContent
                                && head != null
                                && head.status().code() >= 200
                        ? new Response(
                                head.status().code(),
                                head.headers(),
                                body.toByteArray(),
                                isOpen && HttpUtil.isKeepAlive(head))
                        : null;
            } finally {
                ReferenceCountUtil.release(part);
            }
        }
    }

    /**
     * Runs a step on another thread, because a socket's own timeouts cover neither a DNS lookup nor a server that sends
     * one byte at a time. Interrupting that thread closes its socket.
     */
    private static <T> T await(Callable<T> step, Duration timeout) throws IOException {
        FutureTask<T> task = new FutureTask<>(step);
        SharedThreads.INSTANCE.execute(task);
        try {
            return task.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        } catch (TimeoutException _) {
            throw new SocketTimeoutException("no response in time");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request was interrupted");
        } finally {
            task.cancel(true);
        }
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        Socket open = socket;
        if (open != null) {
            open.close();
        }
    }
}
