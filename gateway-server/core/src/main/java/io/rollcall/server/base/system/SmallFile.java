package io.rollcall.server.base.system;

import io.rollcall.text.PastedSecrets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a configuration or credential file into memory. Accepts only regular files of bounded size, because a pipe
 * could block the reader and a device could exhaust memory.
 */
public final class SmallFile {
    static final int MAX_BYTES = 32 << 20;

    private SmallFile() {}

    /**
     * Thrown if the path is a directory, pipe or device. The exception needs no message, because the error shown to the
     * operator uses the name of this class as the reason.
     */
    private static final class NotARegularFile extends IOException {}

    private static final class FileTooLarge extends IOException {}

    /**
     * Reads a password or a token, without the white space around it.
     *
     * @throws IOException if the file cannot be read; the message names the setting, and the file if it exists
     */
    public static String secret(String setting, Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new IOException(setting + ": " + PastedSecrets.NO_SUCH_FILE);
        }
        try {
            return new String(bytes(file), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new IOException(setting + ": " + file + " " + FileFailure.unreadable(e), e);
        }
    }

    /** @throws IOException if the file cannot be read; the simple name of the exception class gives the reason */
    public static byte[] bytes(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new java.nio.file.NoSuchFileException(file.toString());
        }
        if (!Files.isRegularFile(file)) {
            throw new NotARegularFile();
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new FileTooLarge();
            }
            return bytes;
        }
    }
}
