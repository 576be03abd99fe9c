package io.rollcall.server.base.system;

import io.rollcall.file.InputLimit;
import io.rollcall.text.InputText;
import io.rollcall.text.PastedSecrets;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a configuration or credential file into memory. Accepts only regular files of bounded size, because a pipe
 * could block the reader and a device could exhaust memory.
 */
public final class SmallFile {
    /** More than the limit of any kind of file, which its reader checks afterward. */
    private static final InputLimit ANY_FILE = InputLimit.ofMib(32);

    private static final InputLimit SECRET = InputLimit.ofKib(64);

    private SmallFile() {}

    /**
     * Thrown if the path is a directory, pipe or device. The exception needs no message, because the error shown to the
     * operator uses the name of this class as the reason.
     */
    private static final class NotARegularFile extends IOException {}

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
            return InputText.trim(InputText.decode(bytes(file, SECRET)));
        } catch (CharConversionException e) {
            throw new IOException(setting + ": " + file + " " + e.getMessage(), e);
        } catch (IOException e) {
            throw new IOException(setting + ": " + file + " " + FileFailure.unreadable(e), e);
        }
    }

    /** @throws IOException if the file cannot be read; {@link FileFailure} describes the reason */
    public static byte[] bytes(Path file) throws IOException {
        return bytes(file, ANY_FILE);
    }

    public static byte[] bytes(Path file, InputLimit limit) throws IOException {
        if (!Files.exists(file)) {
            throw new java.nio.file.NoSuchFileException(file.toString());
        }
        if (!Files.isRegularFile(file)) {
            throw new NotARegularFile();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return limit.read(in);
        }
    }
}
