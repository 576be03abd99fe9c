package io.rollcall.server.access.https;

import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * Collects a response's body while the handler writes it, so that the handler's thread never waits for a slow client.
 * Streams of server-sent events bypass the buffer, because they already use non-blocking writes.
 *
 * <p>The buffer has no limit of its own, so a handler must bound the size of its response or use {@link StreamedBody}.
 */
final class BufferedResponse extends Response.Wrapper {
    private static final String EVENT_STREAM_TYPE = "text/event-stream";

    private final BoundedByteBuffer buffer = new BoundedByteBuffer(Integer.MAX_VALUE);
    private boolean isUnbuffered;
    private boolean isComplete;

    BufferedResponse(Request request, Response response) {
        super(request, response);
    }

    @Override
    public void write(boolean last, ByteBuffer content, Callback callback) {
        if (isUnbuffered || isEventStream()) {
            isUnbuffered = true;
            super.write(last, content, callback);
        } else {
            buffer.add(content == null ? BufferUtil.EMPTY_BUFFER : content);
            isComplete |= last;
            callback.succeeded();
        }
    }

    private boolean isEventStream() {
        String type = getHeaders().get(HttpHeader.CONTENT_TYPE);
        return type != null && type.startsWith(EVENT_STREAM_TYPE);
    }

    @Override
    public boolean hasLastWrite() {
        return isComplete || super.hasLastWrite();
    }

    @Override
    public void reset() {
        super.reset();
        buffer.clear();
        isComplete = false;
    }

    /** Returns whether the response bypassed the buffer, and has therefore been sent already. */
    boolean isUnbuffered() {
        return isUnbuffered;
    }

    /** Removes the body from the buffer and returns it. */
    ByteBuffer takeBody() {
        return buffer.take();
    }
}
