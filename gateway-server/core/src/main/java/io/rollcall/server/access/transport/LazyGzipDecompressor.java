package io.rollcall.server.access.transport;

import io.grpc.Codec;
import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * A gzip decompressor that reads no input until the request is parsed, which happens after the interceptors have run
 * (see {@link DeferredParsing}). gRPC's built-in decompressor starts reading earlier, so a call with invalid gzip data
 * would fail before the interceptors could refuse, count and audit it. The server's maximum message size limits the
 * size of the decompressed data.
 */
final class LazyGzipDecompressor implements Decompressor {
    /** Supports the identity and gzip encodings, like gRPC's default registry. */
    static final DecompressorRegistry REGISTRY = DecompressorRegistry.emptyInstance()
            .with(Codec.Identity.NONE, false)
            .with(new LazyGzipDecompressor(), true);

    private LazyGzipDecompressor() {}

    @Override
    public String getMessageEncoding() {
        return "gzip";
    }

    @Override
    public InputStream decompress(InputStream compressed) {
        return new InputStream() {
            private @Nullable InputStream decompressed; // Accessed by a single thread.

            private InputStream decompressed() throws IOException {
                if (decompressed == null) {
                    decompressed = new GZIPInputStream(compressed);
                }
                return decompressed;
            }

            @Override
            public int read() throws IOException {
                return decompressed().read();
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                return decompressed().read(buffer, offset, length);
            }

            @Override
            public void close() throws IOException {
                // Closing the gzip stream frees its native memory.
                (decompressed == null ? compressed : decompressed).close();
            }
        };
    }
}
