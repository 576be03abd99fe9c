package io.rollcall.adminui.https;

import com.github.benmanes.caffeine.cache.Ticker;
import java.util.Optional;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Buffers requests and responses so that no thread blocks on a slow client. A request is dispatched only after its
 * whole body has arrived, and the response is sent asynchronously after the handler has returned. If the wrapped
 * handler is itself non-blocking, only the request is buffered.
 *
 * <pre>
 *  1. The headers arrive. {@link ConnectionLimiter} starts tracking the request, and closes the connection if
 *     the client later exceeds a timeout or a connection limit.
 *  2. The body is read asynchronously into memory.
 *  3. The handler runs without socket I/O, and writes its response to a buffer of at most 64 KiB.
 *  4. The buffered response is sent asynchronously.
 * </pre>
 *
 * <p>Jetty's EagerContentHandler serves a similar purpose but is not sufficient. If an HTTP/2 request has no content
 * length, that handler dispatches the request immediately, and a thread then blocks while reading the body.
 */
final class BufferingHandler extends Handler.Wrapper {
    private final ConnectionLimiter connections;
    private final int maxBodyBytes;
    private final boolean isBlocking;
    private final Ticker ticker;

    /**
     * @param maxBodyBytes the maximum size of a request body in bytes; larger requests are refused with 413
     * @param isBlocking whether the wrapped handler blocks until its response is written
     */
    BufferingHandler(ConnectionLimiter connections, int maxBodyBytes, boolean isBlocking, Ticker ticker) {
        this.connections = connections;
        this.maxBodyBytes = maxBodyBytes;
        this.isBlocking = isBlocking;
        this.ticker = ticker;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        PendingRequest pending = new PendingRequest(ticker.read());
        Optional<ClientConnection> client = connections.begin(connectionOf(request), pending);
        if (client.isEmpty()) {
            callback.failed(
                    new EofException("the connection was closed because it timed out or exceeded a connection limit"));
            return true;
        }
        Request.addCompletionListener(request, failure -> connections.end(client.get(), pending));
        request.setAttribute(ClientConnection.ATTRIBUTE, client.get());
        new Exchange(request, response, callback, pending).run();
        return true;
    }

    /** Returns the TLS connection on which the request arrived. */
    static SslConnection connectionOf(Request request) {
        var decrypted = request.getConnectionMetaData().getConnection().getEndPoint();
        return ((SslConnection.SslEndPoint) decrypted).getSslConnection();
    }

    /**
     * Reads the body of one request and then dispatches the request. Jetty calls {@link #run} again whenever more of
     * the body may be available.
     */
    private final class Exchange implements Runnable {
        private final Request request;
        private final Response response;
        private final Callback callback;
        private final PendingRequest pending;
        private final BoundedByteBuffer body = new BoundedByteBuffer(maxBodyBytes);
        private boolean hasWaited;

        Exchange(Request request, Response response, Callback callback, PendingRequest pending) {
            this.request = request;
            this.response = response;
            this.callback = callback;
            this.pending = pending;
        }

        @Override
        public void run() {
            while (true) {
                Content.Chunk chunk = request.read();
                if (chunk == null) {
                    hasWaited = true;
                    request.demand(this);
                    return;
                }
                if (Content.Chunk.isFailure(chunk)) {
                    callback.failed(chunk.getFailure());
                    return;
                }
                boolean fits = body.add(chunk.getByteBuffer());
                chunk.release();
                if (!fits) {
                    Response.writeError(request, response, callback, HttpStatus.PAYLOAD_TOO_LARGE_413);
                    return;
                }
                if (chunk.isLast()) {
                    connections.bodyReceived(pending);
                    proceed();
                    return;
                }
            }
        }

        /**
         * Dispatches the request. If reading the body had to wait for data, this method is running in one of Jetty's
         * read callbacks. In that case the handler is submitted to the thread pool instead of being called directly.
         */
        private void proceed() {
            if (hasWaited) {
                request.getComponents().getExecutor().execute(this::dispatch);
            } else {
                dispatch();
            }
        }

        private void dispatch() {
            try {
                Request completeRequest = new BufferedRequest(request, body.toByteBuffer());
                if (!(isBlocking
                        ? handleBuffered(completeRequest)
                        : BufferingHandler.super.handle(completeRequest, response, callback))) {
                    Response.writeError(request, response, callback, HttpStatus.NOT_FOUND_404);
                }
            } catch (Exception e) {
                Response.writeError(request, response, callback, e);
            }
        }

        private boolean handleBuffered(Request completeRequest) throws Exception {
            BufferedResponse bufferedResponse = new BufferedResponse(request, response);
            Callback onHandled = Callback.from(
                    () -> {
                        connections.handled(pending);
                        bufferedResponse.send(callback);
                    },
                    callback::failed);
            return BufferingHandler.super.handle(completeRequest, bufferedResponse, onHandled);
        }
    }
}
