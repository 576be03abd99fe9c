package io.rollcall.devcerts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.file.DurableFiles;
import io.rollcall.issuer.KeyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the files of the output directory during one run of dev-certs. A file is written only if its content
 * changes. Writes are atomic: a temporary file is created with the final permissions and then renamed. File names are
 * relative to the root and use {@code /} as the separator. Requires a POSIX file system. Not thread-safe.
 */
class OutputDirectory {
    private final Path root;
    private final List<Path> written = new ArrayList<>();

    OutputDirectory(Path root) {
        this.root = root;
    }

    Path path(String name) {
        return root.resolve(name);
    }

    /** Returns the files that this instance has written, in the order in which they were written. */
    List<Path> written() {
        return List.copyOf(written);
    }

    /** Returns the content of a file, or null if the file does not exist. */
    @Nullable
    String read(String name) {
        byte[] content = readBytes(name);
        return content == null ? null : new String(content, UTF_8);
    }

    byte @Nullable [] readBytes(String name) {
        Path file = path(name);
        try {
            return load(file);
        } catch (NoSuchFileException _) {
            return null;
        } catch (IOException e) {
            throw new DevCertsException("Cannot read " + file + " (" + e + ")", e);
        }
    }

    /** Writes a world-readable file. */
    void writePublic(String name, String text) {
        write(name, text.getBytes(UTF_8), "rw-r--r--");
    }

    /** Writes a file readable only by its owner. */
    void writePrivate(String name, String text) {
        writePrivate(name, text.getBytes(UTF_8));
    }

    void writePrivate(String name, byte[] content) {
        write(name, content, "rw-------");
    }

    /**
     * Lists the subdirectories of the directory {@code name}, sorted by name. Returns an empty list if that directory
     * does not exist.
     */
    List<String> directories(String name) {
        Path directory = path(name);
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(Files::isDirectory)
                    .map(entry -> String.valueOf(entry.getFileName()))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new DevCertsException("Cannot list " + directory + " (" + e + ")", e);
        }
    }

    private void write(String name, byte[] content, String mode) {
        if (Arrays.equals(content, readBytes(name))) {
            return;
        }
        Path file = path(name);
        try {
            store(file, content, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode)));
            written.add(file);
        } catch (IOException e) {
            throw new DevCertsException("Cannot write " + file + " (" + e + ")", e);
        }
    }

    byte[] load(Path file) throws IOException {
        new KeyDirectory(root).requireOwn(file);
        return Files.readAllBytes(file);
    }

    void store(Path file, byte[] content, FileAttribute<?> permissions) throws IOException {
        createDirectory(file.resolveSibling(""));
        DurableFiles.write(file, content, permissions);
    }

    void createDirectory(Path directory) throws IOException {
        new KeyDirectory(root).create(directory);
    }
}
