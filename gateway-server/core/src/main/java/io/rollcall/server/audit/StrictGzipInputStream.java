package io.rollcall.server.audit;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Decompresses a gzip file, which may consist of several concatenated gzip streams, called members (RFC 1952 §2.2).
 * Unlike {@link GZIPInputStream}, this class rejects trailing bytes after the last member. Not thread-safe.
 */
final class StrictGzipInputStream extends GZIPInputStream {
    private static final int BUFFER = 64 << 10;
    /** The size in bytes of the gzip trailer, which holds a checksum and the uncompressed size (RFC 1952 §2.3.1). */
    private static final int TRAILER = 8;

    private final Path file;
    private final CountingStream source;
    private final long size;
    /** The file offset up to which input has been passed to the inflater. */
    private long inputOffset;

    /** @throws ZipException if the file does not start with a gzip header */
    static StrictGzipInputStream open(Path file) throws IOException {
        CountingStream source = new CountingStream(new BufferedInputStream(Files.newInputStream(file), BUFFER));
        try {
            return new StrictGzipInputStream(file, source);
        } catch (IOException e) {
            source.close();
            throw e;
        }
    }

    private StrictGzipInputStream(Path file, CountingStream source) throws IOException {
        super(source, BUFFER);
        this.file = file;
        this.source = source;
        this.size = Files.size(file);
    }

    @Override
    protected void fill() throws IOException {
        super.fill();
        inputOffset = source.count;
    }

    /** @throws ZipException if the data is corrupt, or if the file has extra bytes after the compressed data */
    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        int read = super.read(buffer, offset, length);
        if (read < 0) {
            long end = inputOffset - inf.getRemaining() + TRAILER;
            if (end != size) {
                throw new ZipException(file + " has " + (size - end) + " trailing bytes after the compressed data");
            }
        }
        return read;
    }

    /** Counts the bytes read from a stream. */
    private static final class CountingStream extends FilterInputStream {
        private long count;

        CountingStream(InputStream bytes) {
            super(bytes);
        }

        @Override
        public int read() throws IOException {
            int read = super.read();
            count += read < 0 ? 0 : 1;
            return read;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int read = super.read(buffer, offset, length);
            count += Math.max(read, 0);
            return read;
        }
    }
}
