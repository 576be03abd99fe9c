package io.rollcall.server.base.system;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file whose content comes from the disk, from an API request or from the store. The content is read at most once, so
 * it cannot change between being validated and being stored. Not thread-safe.
 */
public final class InputFile {
    private final String name;
    private final Source source;
    private byte @Nullable [] content;

    @FunctionalInterface
    public interface Source {
        byte[] read() throws IOException;
    }

    /** @param name identifies the file in error messages */
    public InputFile(String name, Source source) {
        this.name = name;
        this.source = source;
    }

    public static InputFile onDisk(Path file) {
        return new InputFile(file.toString(), () -> SmallFile.bytes(file));
    }

    /**
     * @param purpose a description of the file for error messages, such as "trust bundle of alpha"
     * @throws IllegalArgumentException if the file cannot be read or is too large
     */
    public byte[] read(String purpose, int maxBytes) {
        try {
            content = content == null ? source.read() : content;
        } catch (IOException e) {
            throw new IllegalArgumentException(purpose + ": " + name + " " + FileFailure.unreadable(e), e);
        }
        if (content.length > maxBytes) {
            throw new IllegalArgumentException(purpose + ": " + name + " has " + content.length
                    + " bytes (expected: at most " + maxBytes + "); remove the entries that are no longer needed");
        }
        return content;
    }

    @Override
    public String toString() {
        return name;
    }
}
