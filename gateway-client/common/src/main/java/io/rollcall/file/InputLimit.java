package io.rollcall.file;

import java.io.IOException;
import java.io.InputStream;

/**
 * The maximum size of an input. {@code docs/reference/inputs.md} lists all of them.
 *
 * @param bytes a multiple of 1,024
 */
public record InputLimit(int bytes) {
    /** Thrown for an input that is too large. The message names the limit. */
    public static final class ExceededException extends IOException {
        private ExceededException(String message) {
            super(message);
        }
    }

    public static InputLimit ofKib(int kib) {
        return new InputLimit(kib << 10);
    }

    public static InputLimit ofMib(int mib) {
        return new InputLimit(mib << 20);
    }

    /**
     * Reads a whole stream, but never more than one byte beyond the limit.
     *
     * @throws ExceededException if the stream is too long
     */
    public byte[] read(InputStream in) throws IOException {
        byte[] content = in.readNBytes(bytes + 1);
        if (content.length > bytes) {
            throw new ExceededException(exceeded());
        }
        return content;
    }

    /** Returns the reason for refusing a larger input. */
    public String exceeded() {
        return "larger than the limit of " + this;
    }

    @Override
    public String toString() {
        return bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : (bytes >> 10) + " KiB";
    }
}
