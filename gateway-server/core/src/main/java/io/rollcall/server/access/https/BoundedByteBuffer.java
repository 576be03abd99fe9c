package io.rollcall.server.access.https;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** A growable byte buffer with a maximum size. Not thread-safe. */
final class BoundedByteBuffer {
    private final int limit;
    private ByteArrayOutputStream bytes = new ByteArrayOutputStream(0);

    BoundedByteBuffer(int limit) {
        this.limit = limit;
    }

    int limit() {
        return limit;
    }

    /** Appends all remaining bytes of the source. Returns false and appends nothing if they would exceed the limit. */
    boolean add(ByteBuffer source) {
        if (source.remaining() > limit - bytes.size()) {
            return false;
        }
        byte[] copy = new byte[source.remaining()];
        source.get(copy);
        bytes.writeBytes(copy);
        return true;
    }

    void clear() {
        bytes.reset();
    }

    /** Returns the contents, and releases the buffer's own memory. */
    ByteBuffer take() {
        ByteBuffer contents = ByteBuffer.wrap(bytes.toByteArray());
        bytes = new ByteArrayOutputStream(0);
        return contents;
    }
}
