package io.rollcall.server.access.https;

import java.nio.ByteBuffer;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.content.ByteBufferContentSource;
import org.eclipse.jetty.server.Request;

/** A request whose body is already in memory, so reading it never blocks. */
final class BufferedRequest extends Request.Wrapper {
    private final ByteBufferContentSource body;

    BufferedRequest(Request request, ByteBuffer body) {
        super(request);
        this.body = new ByteBufferContentSource(body);
    }

    @Override
    public long getLength() {
        return body.getLength();
    }

    @Override
    public Content.Chunk read() {
        return body.read();
    }

    @Override
    public void demand(Runnable demandCallback) {
        body.demand(demandCallback);
    }
}
