package io.rollcall.server.audit;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.ZipException;

/**
 * Reads a log file line by line. Bytes are decoded as ISO 8859-1, so even a corrupt file causes no decoding errors.
 * Files whose names end in {@value #GZIP_SUFFIX} are decompressed. This class is not thread-safe.
 */
final class LineReader implements AutoCloseable {
    /** The suffix of gzip files (RFC 1952). */
    static final String GZIP_SUFFIX = ".gz";

    private static final int BUFFER = 64 << 10;

    /** A callback that receives the number and text of each audit log line. */
    interface LineConsumer {
        void accept(long seq, String text) throws IOException;
    }

    private final Path file;
    private final InputStream bytes;
    private long count;
    private boolean isLineComplete = true;

    /** @throws ZipException if the file has the gzip suffix but is not a gzip file */
    LineReader(Path file) throws IOException {
        this.file = file;
        this.bytes = open(file);
    }

    private static InputStream open(Path file) throws IOException {
        return file.toString().endsWith(GZIP_SUFFIX)
                ? new BufferedInputStream(StrictGzipInputStream.open(file), BUFFER)
                : new BufferedInputStream(Files.newInputStream(file), BUFFER);
    }

    /**
     * Returns the next line without its line feed, or empty at the end of the file.
     *
     * @throws ZipException if the compressed data is corrupt or is followed by extra bytes
     * @throws EOFException if the compressed data is truncated
     */
    Optional<String> next() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream(512);
        int next = bytes.read();
        if (next < 0) {
            return Optional.empty();
        }
        for (; next >= 0 && next != '\n'; next = bytes.read()) {
            line.write(next);
        }
        count++;
        isLineComplete = next == '\n';
        return Optional.of(line.toString(StandardCharsets.ISO_8859_1));
    }

    /** Returns whether the last line read ended with a line feed. */
    boolean isLineComplete() {
        return isLineComplete;
    }

    /** Returns the position of the last line read, as {@code file:line}. */
    String location() {
        return file + ":" + count;
    }

    @Override
    public void close() throws IOException {
        bytes.close();
    }
}
