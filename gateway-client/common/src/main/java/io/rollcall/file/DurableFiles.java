package io.rollcall.file;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Objects;
import java.util.Set;

/**
 * Makes file contents and file names survive a power failure. A file's name is stored in its directory, which must be
 * synced separately (see fsync(2)).
 */
public final class DurableFiles {
    private DurableFiles() {}

    /** Blocks until the file's content is on disk. */
    public static void force(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /** Blocks until the entries of the file's parent directory are on disk. */
    public static void forceParentDirectory(Path file) throws IOException {
        forceDirectory(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    }

    /** Blocks until a directory's entries are on disk. Does nothing on Windows, which cannot open a directory. */
    public static void forceDirectory(Path directory) throws IOException {
        if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    /**
     * Atomically and durably renames {@code replacement} to {@code file}, overwriting any existing file of that name.
     * The content of {@code replacement} must already be on disk.
     */
    public static void replace(Path replacement, Path file) throws IOException {
        Files.move(replacement, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        forceParentDirectory(file);
    }

    /** Atomically and durably creates or replaces a file. Only one thread or process may write it at a time. */
    public static void write(Path file, byte[] content, FileAttribute<?>... attributes) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".unfinished");
        Files.deleteIfExists(unfinished);
        try (FileChannel channel = FileChannel.open(
                unfinished, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes)) {
            Channels.newOutputStream(channel).write(content);
            channel.force(true);
            replace(unfinished, file);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }
}
