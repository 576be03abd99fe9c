package io.rollcall.server.access.https;

import io.javalin.http.Context;
import io.javalin.http.Header;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * A response body that is generated while the client reads it. Each chunk is generated only after the previous chunk
 * has been sent, so a client that stops reading holds one chunk and no thread.
 */
public record StreamedBody(Iterator<String> pieces, long retainedBytes, boolean isCompressed) {
    static final String ATTRIBUTE = "rollcall.streamedBody";

    private static final int CHUNK_BYTES = 32 << 10;

    /**
     * The approximate memory that streaming needs for one chunk and a compressor. A body that is smaller than this is
     * buffered whole, because streaming it would save no memory.
     */
    private static final int OVERHEAD_BYTES = 384 << 10;

    /**
     * Responds to an authenticated request with the concatenation of {@code pieces}, in UTF-8.
     *
     * @param pieces a lazy stream over immutable data. The stream may be consumed after the handler has returned.
     * @param dataBytes the approximate size of that data, which counts against the caller's memory limit for downloads.
     *     The stream keeps the data in memory until the download ends, even if the gateway has replaced the data with a
     *     newer version in the meantime.
     */
    public static void respond(Context ctx, Stream<String> pieces, long dataBytes) {
        if (dataBytes < OVERHEAD_BYTES) {
            ctx.result(pieces.collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8));
            return;
        }
        String accepted = ctx.header(Header.ACCEPT_ENCODING);
        boolean isCompressed = accepted != null && accepted.contains("gzip");
        ctx.attribute(ATTRIBUTE, new StreamedBody(pieces.iterator(), dataBytes + OVERHEAD_BYTES, isCompressed));
    }

    /** Starts sending the body. The chunks are generated on {@code executor}. */
    void send(Response response, Executor executor, Callback callback) {
        response.getHeaders().remove(HttpHeader.CONTENT_LENGTH);
        if (isCompressed) {
            response.getHeaders().put(HttpHeader.CONTENT_ENCODING, "gzip");
        }
        try {
            executor.execute(new Transfer(response, executor, callback)::sendChunk);
        } catch (IOException e) {
            callback.failed(e);
        }
    }

    private final class Transfer {
        private final Response response;
        private final Executor executor;
        private final Callback callback;
        private final ByteArrayOutputStream chunk = new ByteArrayOutputStream();
        private final OutputStream encoder = isCompressed ? new GZIPOutputStream(chunk) : chunk;

        Transfer(Response response, Executor executor, Callback callback) throws IOException {
            this.response = response;
            this.executor = executor;
            this.callback = callback;
        }

        void sendChunk() {
            try {
                ByteBuffer bytes = nextChunk();
                if (pieces.hasNext()) {
                    response.write(false, bytes, Callback.from(() -> executor.execute(this::sendChunk), this::abort));
                } else {
                    response.write(true, bytes, callback);
                }
            } catch (IOException e) {
                abort(e);
            } catch (RuntimeException | Error e) {
                abort(e);
                throw e; // This is a bug, so rethrow it for the thread pool to log.
            }
        }

        private ByteBuffer nextChunk() throws IOException {
            for (int size = 0; size < CHUNK_BYTES && pieces.hasNext(); ) {
                byte[] piece = pieces.next().getBytes(StandardCharsets.UTF_8);
                encoder.write(piece);
                size += piece.length;
            }
            if (!pieces.hasNext()) {
                encoder.close();
            }
            ByteBuffer bytes = ByteBuffer.wrap(chunk.toByteArray());
            chunk.reset();
            return bytes;
        }

        /** Frees the compressor's native memory, and fails the response so that the client sees it as incomplete. */
        private void abort(Throwable failure) {
            try {
                encoder.close();
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
            callback.failed(failure);
        }
    }
}
