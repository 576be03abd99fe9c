package io.rollcall.server.admin.web.live;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One open stream of server-sent events. Its first event is always sent. After that, a newer event replaces an unsent
 * one, because every event only prompts the page to refresh.
 *
 * <p>Writes never block. The broadcaster thread writes as long as the servlet output is ready. If a slow browser falls
 * behind, the servlet container resumes writing later through {@link WriteListener}. This object's lock is held only
 * while an event is copied into the container's buffer. The stream closes when the container reports through
 * {@link AsyncListener} that the request has completed.
 */
final class EventStream implements WriteListener, AsyncListener {

    private static final Logger log = LoggerFactory.getLogger(EventStream.class);

    private final BooleanSupplier isPermitted;
    private final Consumer<EventStream> onClose;
    private final AtomicBoolean closed = new AtomicBoolean();
    private @Nullable AsyncContext request;
    private @Nullable ServletOutputStream output;
    private boolean open;
    private boolean unflushed;
    private byte @Nullable [] firstEvent;
    private byte @Nullable [] pendingEvent;

    /** @param onClose called exactly once, on the thread that closes the stream */
    EventStream(String firstEvent, BooleanSupplier isPermitted, Consumer<EventStream> onClose) {
        this.firstEvent = firstEvent.getBytes(StandardCharsets.UTF_8);
        this.isPermitted = isPermitted;
        this.onClose = onClose;
    }

    /** Returns whether the session or API token that opened this stream is still valid. */
    boolean isPermitted() {
        return isPermitted.getAsBoolean();
    }

    /**
     * Starts sending events on the asynchronous request. From then on, this stream is responsible for completing the
     * request, and the caller must not complete it.
     */
    void start(AsyncContext async) throws IOException {
        async.setTimeout(0);
        async.addListener(this);
        synchronized (this) {
            request = async;
            output = async.getResponse().getOutputStream();
            output.setWriteListener(this);
        }
    }

    /** Sends an event, replacing any offered event that has not been sent yet. */
    void offer(String event) {
        synchronized (this) {
            pendingEvent = event.getBytes(StandardCharsets.UTF_8);
        }
        send();
    }

    /**
     * Sends a ping, from which the page learns that the connection works. Does nothing if an event is already waiting.
     */
    void ping() {
        synchronized (this) {
            if (pendingEvent != null) {
                return;
            }
            pendingEvent = SseEvents.PING.getBytes(StandardCharsets.UTF_8);
        }
        send();
    }

    void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        onClose.accept(this);
        AsyncContext async;
        synchronized (this) {
            async = request;
        }
        if (async != null) {
            complete(async);
        }
    }

    private static void complete(AsyncContext async) {
        try {
            async.complete();
        } catch (IllegalStateException e) {
            log.trace("The event stream's request had already completed", e);
        }
    }

    @Override
    public void onWritePossible() {
        synchronized (this) {
            open = true;
        }
        send();
    }

    @Override
    public void onError(Throwable failure) {
        // The browser disconnected, which is normal and not worth logging.
        close();
    }

    @Override
    public void onComplete(AsyncEvent event) {
        close();
    }

    @Override
    public void onTimeout(AsyncEvent event) {
        close();
    }

    @Override
    public void onError(AsyncEvent event) {
        close();
    }

    @Override
    public void onStartAsync(AsyncEvent event) {
        // The container calls this only if startAsync() is called again on the same request, which the console never
        // does.
    }

    private void send() {
        try {
            drain();
        } catch (IOException | IllegalStateException _) {
            // The browser disconnected between two writes.
            close();
        }
    }

    private synchronized void drain() throws IOException {
        ServletOutputStream out = output;
        while (out != null && open && !closed.get() && out.isReady()) {
            if (unflushed) {
                unflushed = false;
                out.flush();
            } else if (firstEvent != null) {
                byte[] event = firstEvent;
                firstEvent = null;
                unflushed = true;
                out.write(event);
            } else if (pendingEvent != null) {
                byte[] event = pendingEvent;
                pendingEvent = null;
                unflushed = true;
                out.write(event);
            } else {
                return;
            }
        }
    }
}
