package io.rollcall.server.access.https;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.file.InputLimit;
import io.rollcall.server.access.https.PendingRequest.Stage;
import io.rollcall.server.access.https.limits.FairPool.Permit;
import io.rollcall.server.access.https.limits.LimitExceededException;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.base.threads.OutOfMemory;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.io.QuietException;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Buffers requests and responses so that no thread blocks on a slow client. A request is dispatched only after its
 * whole body has arrived, and the response is sent asynchronously after the handler has returned.
 *
 * <pre>
 *  1. The headers arrive. {@link RequestLimiter} refuses the request if its caller has too many open requests.
 *     {@link ConnectionLimiter} starts tracking the request, and closes the connection if the client later
 *     exceeds a timeout or a connection limit.
 *  2. The body is read asynchronously into memory.
 *  3. The request waits until its caller may use another thread, and is dropped if its connection closes first.
 *  4. The handler runs without socket I/O, and writes its response to a buffer or supplies a {@link StreamedBody}.
 *  5. The response is sent asynchronously.
 * </pre>
 *
 * <p>Jetty's EagerContentHandler serves a similar purpose but is not sufficient. If an HTTP/2 request has no content
 * length, that handler dispatches the request immediately, and a thread then blocks while reading the body.
 */
final class BufferingHandler extends Handler.Wrapper {
    private static final String TOO_SLOW = "Nothing was changed, because the request's body arrived more slowly than "
            + (ClientLimits.MIN_BODY_RATE >> 10) + " KiB per second. Send it over a faster connection.";

    private final CallerIdentifier callers;
    private final RequestLimiter requests;
    private final ConnectionLimiter connections;
    private final int maxBodyBytes;
    private final Ticker ticker;
    private final RefusalLog refusals;

    /** @param maxBodyBytes the maximum size of a request body in bytes; larger requests are refused with 413 */
    BufferingHandler(
            CallerIdentifier callers,
            RequestLimiter requests,
            ConnectionLimiter connections,
            int maxBodyBytes,
            Ticker ticker) {
        this.callers = callers;
        this.requests = requests;
        this.connections = connections;
        this.maxBodyBytes = maxBodyBytes;
        this.ticker = ticker;
        this.refusals = new RefusalLog(ticker);
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        PlainTextErrorHandler.closeAfterConnect(request, response);
        Exchange exchange = new Exchange(callers.identify(request), request, response, quiet(callback));
        Request.addCompletionListener(request, _ -> refusals.requestCompleted(exchange.caller(), response.getStatus()));
        Permit open;
        try {
            open = requests.open(exchange.caller());
        } catch (LimitExceededException e) {
            // The caller has too many open requests, so this one is refused. The refused request still holds memory
            // until the client reads the error response, which may never happen. Track it as an unauthenticated
            // request, because ConnectionLimiter then limits the number of such requests, and closes the connection if
            // the response is not read in time.
            track(exchange, Requester.ANONYMOUS).ifPresent(pending -> refuse(exchange, pending, e));
            return true;
        }
        Request.addCompletionListener(request, _ -> open.close());
        track(exchange, exchange.caller()).ifPresent(pending -> new Dispatcher(exchange, pending).start());
        return true;
    }

    /**
     * Wraps the callback so that Jetty does not log a stack trace for a broken connection, which any client can cause.
     * Jetty logs no stack trace for an {@code EofException}, so I/O errors and timeouts are converted to that type.
     */
    private static Callback quiet(Callback callback) {
        return Callback.from(callback.getInvocationType(), callback::succeeded, failure -> {
            boolean isBroken = failure instanceof IOException || failure instanceof TimeoutException;
            callback.failed(isBroken && !(failure instanceof QuietException) ? new EofException(failure) : failure);
        });
    }

    /**
     * Adds the request to the pending requests of its connection. If the connection has already closed, fails the
     * request and returns empty.
     */
    private Optional<PendingRequest> track(Exchange exchange, Requester caller) {
        PendingRequest pending = new PendingRequest(caller, ticker.read());
        Optional<ClientConnection> client = connections.begin(connectionOf(exchange.request()), pending);
        if (client.isEmpty()) {
            exchange.drop();
            return Optional.empty();
        }
        Request.addCompletionListener(exchange.request(), _ -> connections.end(client.get(), pending));
        return Optional.of(pending);
    }

    private void refuse(Exchange exchange, PendingRequest pending, LimitExceededException refusal) {
        connections.enter(pending, Stage.RESPONDING);
        exchange.refuse(refusal);
    }

    /** Returns the TLS connection on which the request arrived. */
    private static SslConnection connectionOf(Request request) {
        var decrypted = request.getConnectionMetaData().getConnection().getEndPoint();
        return ((SslConnection.SslEndPoint) decrypted).getSslConnection();
    }

    /**
     * Reads the body of one request and then dispatches the request. Jetty calls {@link #run} again whenever more of
     * the body may be available.
     */
    private final class Dispatcher implements Runnable {
        private final Exchange exchange;
        private final PendingRequest pending;
        private final BoundedByteBuffer body;

        /** Set by whichever comes first: the end of the body, or its timeout. */
        private final AtomicBoolean isSettled = new AtomicBoolean();

        Dispatcher(Exchange exchange, PendingRequest pending) {
            this.exchange = exchange;
            this.pending = pending;
            this.body =
                    new BoundedByteBuffer(callers.maxBodyBytes(exchange.request(), exchange.caller(), maxBodyBytes));
        }

        void start() {
            pending.onTooSlow(this::interruptRead);
            run();
        }

        /** Wakes up {@link #run}, because Jetty does not let a request complete while it has a demand for content. */
        private void interruptRead() {
            if (isSettled.compareAndSet(false, true)) {
                exchange.request().fail(new EofException("the body arrives too slowly"));
            }
        }

        @Override
        public void run() {
            while (true) {
                Content.Chunk chunk = exchange.request().read();
                if (chunk == null) {
                    exchange.request().demand(this);
                    return;
                }
                pending.received(chunk.remaining());
                boolean fits = body.add(chunk.getByteBuffer());
                chunk.release();
                if (!fits || chunk.isLast() || Content.Chunk.isFailure(chunk)) {
                    finish(chunk.getFailure(), fits);
                    return;
                }
            }
        }

        private void finish(@Nullable Throwable failure, boolean fits) {
            if (!isSettled.compareAndSet(false, true)) {
                refuseBody(HttpStatus.REQUEST_TIMEOUT_408, TOO_SLOW);
            } else if (failure != null) {
                exchange.callback().failed(failure);
            } else if (!fits) {
                refuseBody(
                        HttpStatus.PAYLOAD_TOO_LARGE_413,
                        "The body is " + new InputLimit(body.limit()).exceeded() + ".");
            } else {
                enqueue();
            }
        }

        private void refuseBody(int status, String reason) {
            exchange.request().setAttribute(PlainTextErrorHandler.REASON, reason);
            exchange.sendError(status);
        }

        private void enqueue() {
            connections.enter(pending, Stage.QUEUED);
            BooleanSupplier dequeue = requests.execute(exchange, this::dispatch);
            pending.onAbandoned(() -> {
                if (dequeue.getAsBoolean()) {
                    exchange.drop();
                }
            });
        }

        private void dispatch() {
            if (exchange.caller().equals(Requester.ANONYMOUS) && exchange.hasClientClosed()) {
                exchange.drop();
                return;
            }
            connections.enter(pending, Stage.HANDLING);
            try {
                requests.requireBufferSpace(exchange.caller());
                if (!callHandler(new BufferedRequest(exchange.request(), body.take()))) {
                    exchange.sendError(HttpStatus.NOT_FOUND_404);
                }
            } catch (LimitExceededException e) {
                exchange.refuse(e);
            } catch (Exception | Error e) {
                OutOfMemory.exitOrRefuse(e);
                Response.writeError(exchange.request(), exchange.response(), exchange.callback(), e);
            } finally {
                connections.enter(pending, Stage.RESPONDING);
            }
        }

        private boolean callHandler(Request request) throws Exception {
            BufferedResponse buffered = new BufferedResponse(exchange.request(), exchange.response());
            Callback onHandled = Callback.from(() -> exchange.send(buffered, requests), exchange.callback()::failed);
            return BufferingHandler.super.handle(request, buffered, onHandled);
        }
    }
}
