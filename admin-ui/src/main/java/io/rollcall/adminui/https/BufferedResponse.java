package io.rollcall.adminui.https;

import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * Buffers a response while the handler writes it, and sends the response after the handler has returned. The handler's
 * thread therefore does not wait for a slow client.
 *
 * <p>Event streams bypass the buffer, because they already use non-blocking writes. Responses larger than
 * {@link HttpsServer#MAX_BUFFERED_RESPONSE_BYTES} also bypass the buffer, and writing such a response may block. A test
 * verifies that every response to an unauthenticated client is below that size, so such clients cannot tie up a thread.
 */
final class BufferedResponse extends Response.Wrapper {
    private static final String EVENT_STREAM_TYPE = "text/event-stream";

    private final BoundedByteBuffer buffer = new BoundedByteBuffer(HttpsServer.MAX_BUFFERED_RESPONSE_BYTES);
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
        } else if (buffer.add(content == null ? BufferUtil.EMPTY_BUFFER : content)) {
            isComplete |= last;
            callback.succeeded();
        } else {
            isUnbuffered = true;
            super.write(
                    false,
                    buffer.toByteBuffer(),
                    Callback.from(() -> super.write(last, content, callback), callback::failed));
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

    /** Sends the buffered response. Must be called after the handler has returned. */
    void send(Callback callback) {
        if (isUnbuffered) {
            callback.succeeded();
        } else {
            super.write(true, buffer.toByteBuffer(), callback);
        }
    }
}
