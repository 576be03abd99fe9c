package io.rollcall.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The user as whom this process runs. On Linux, the effective user ID is read from {@code /proc}. The property
 * {@code user.name} is only a fallback, because a container's user may have no name, and a JVM option can override the
 * property.
 */
final class ProcessUser {
    /** Whether the file system has Unix owners, which that of Windows lacks. */
    static final boolean HAS_OWNERS =
            FileSystems.getDefault().supportedFileAttributeViews().contains("unix");

    private static final Optional<Integer> ID = readId();
    private static final String NAME = System.getProperty("user.name", "");

    static final boolean IS_ROOT = HAS_OWNERS && ID.map(id -> id == 0).orElse(NAME.equals("root"));

    private ProcessUser() {}

    private static Optional<Integer> readId() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith("Uid:"))
                    .map(line -> Integer.parseUnsignedInt(line.split("\\s+", -1)[2]))
                    .findFirst();
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }

    /** Returns whether this process runs as the owner of a file, whose user ID the caller has read. */
    static boolean owns(Path file, int owner, LinkOption... options) throws IOException {
        return ID.isPresent()
                ? ID.get() == owner
                : Files.getOwner(file, options).getName().equals(NAME);
    }

    /**
     * Returns whether a user is root or the owner of "/", who can replace any program anyway. This matters inside a
     * Linux user namespace, where the files that belong to the host's root appear under a user ID other than 0.
     */
    static boolean isRoot(int userId) throws IOException {
        return userId == 0 || Integer.valueOf(userId).equals(Files.getAttribute(Path.of("/"), "unix:uid"));
    }
}
