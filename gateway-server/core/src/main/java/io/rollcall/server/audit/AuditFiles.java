package io.rollcall.server.audit;

import io.rollcall.server.ops.system.OwnerOnly;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Locates, creates and opens the audit log files, which are named {@code audit-000001.jsonl} and so on. The files are
 * readable only by the user who owns them. Opening a file never truncates it.
 */
final class AuditFiles {
    /** The name of the audit directory within the data directory. */
    static final String DIRECTORY = "audit";

    private static final Pattern NAME = Pattern.compile("audit-(\\d{6,12})\\.jsonl");

    /** Matches file names with non-ASCII digits, which earlier versions wrote under some locales. */
    private static final Pattern NON_ASCII_NAME = Pattern.compile("audit-[^0-9A-Za-z]{6,24}\\.jsonl");

    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path directory;

    AuditFiles(Path directory) {
        this.directory = directory;
    }

    static Path ensureDirectory(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            OwnerOnly.createDirectory(directory);
        } else if (Files.isDirectory(directory)) {
            OwnerOnly.restrict(directory); // a copied directory may be accessible to other users
        }
        return directory;
    }

    Path directory() {
        return directory;
    }

    Path path(long number) {
        return directory.resolve(String.format(Locale.ROOT, "audit-%06d.jsonl", number));
    }

    /** Returns the existing log files, keyed by file number. */
    SortedMap<Long, Path> list() throws IOException {
        return numbered(directory, NAME);
    }

    /**
     * Returns the files in the directory whose names match the pattern, keyed by the number in the pattern's first
     * group. Returns an empty map if the directory does not exist.
     */
    static SortedMap<Long, Path> numbered(Path directory, Pattern pattern) throws IOException {
        SortedMap<Long, Path> found = new TreeMap<>();
        for (Path entry : entries(directory)) {
            Matcher name = pattern.matcher(String.valueOf(entry.getFileName()));
            if (name.matches()) {
                found.put(Long.parseLong(name.group(1)), entry);
            }
        }
        return found;
    }

    static List<Path> entries(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e); // convert the stream's unchecked exception back to a checked one
        }
    }

    /**
     * Checks that no log file has non-ASCII digits in its name. Earlier versions of Rollcall created such names under
     * some locales. The gateway cannot determine where such a file belongs in the sequence of log files, so an operator
     * must rename or remove it.
     *
     * @throws IOException if there is such a file; the message includes the file's name and a remedy
     */
    void requireAsciiNames() throws IOException {
        for (Path entry : entries(directory)) {
            if (hasNonAsciiDigits(String.valueOf(entry.getFileName()))) {
                throw new IOException(
                        entry + " is an audit log file with non-ASCII digits in its name, written by an earlier"
                                + " version of Rollcall. If the directory already has a log file with ASCII digits"
                                + " (like audit-000001.jsonl), move the misnamed file out of the directory."
                                + " If not, rename the misnamed file using the digits 0 to 9");
            }
        }
    }

    static boolean hasNonAsciiDigits(String name) {
        return NON_ASCII_NAME.matcher(name).matches();
    }

    /**
     * Creates a log file and syncs its directory entry to disk. If the file already exists but is empty, which can
     * happen after a crash, it is reused.
     *
     * @throws IOException if the file exists and is not empty, or cannot be created
     */
    FileChannel create(long number) throws IOException {
        Path path = path(number);
        try {
            FileChannel created = FileChannel.open(
                    path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.APPEND), OWNER_ONLY);
            try {
                force(directory);
            } catch (IOException e) {
                created.close();
                throw e;
            }
            return created;
        } catch (FileAlreadyExistsException e) {
            if (!Files.isRegularFile(path) || Files.size(path) > 0) {
                throw new FileAlreadyExistsException(
                        path.toString(), null, "the file already exists; move it out of the directory");
            }
            return append(number);
        }
    }

    /** Opens an existing file for appending. */
    FileChannel append(long number) throws IOException {
        return FileChannel.open(path(number), StandardOpenOption.APPEND);
    }

    /** Syncs the content of a file, or the entries of a directory, to disk. */
    static void force(Path path) throws IOException {
        try (FileChannel opened = FileChannel.open(path, StandardOpenOption.READ)) {
            opened.force(true);
        }
    }

    /** Appends to a file and syncs it to disk. */
    static void append(Path file, byte[] text) throws IOException {
        try (FileChannel channel = appendTo(file)) {
            ByteBuffer bytes = ByteBuffer.wrap(text);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
    }

    /**
     * Opens a file for appending, and creates it with owner-only permissions if necessary. Appended bytes are durable
     * only after the channel is forced.
     */
    static FileChannel appendTo(Path path) throws IOException {
        return FileChannel.open(path, Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND), OWNER_ONLY);
    }
}
