package io.rollcall.server.audit;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Locates, reads and deletes the files of the audit archives. An archive holds the compressed audit log lines of one
 * namespace, which are copied from closed log files. In the on-disk format, the term for an archive is "record".
 *
 * <pre>
 *   audit/audit-000004.jsonl             the current log file
 *   audit/kept/alpha/000001.jsonl.gz     alpha's lines from file 1
 *   audit/kept/alpha/000003.jsonl.gz     alpha's lines from file 3 (file 2 had none)
 *   audit/kept/gateway/000001.jsonl.gz   lines without a namespace
 *   audit/kept/_accounts/000001.jsonl.gz changes to accounts and API tokens
 *   audit/kept/beta/emptied              marker: beta's lines were all deleted; records where its hash chain ends
 * </pre>
 *
 * <p>This class also reads the uncompressed files that earlier versions of Rollcall wrote, such as
 * {@code 000001.jsonl}.
 *
 * <p>Any thread may read the files, but only one thread at a time may change them.
 */
final class ArchiveFiles {
    static final String DIRECTORY = "kept";
    /** The name of the archive for log lines that belong to no namespace. No namespace may have this name. */
    static final String GATEWAY = "gateway";

    /**
     * The name of the archive for administrators' changes to accounts and API tokens. It has its own share of the disk
     * budget, so that no tenant and no unauthenticated client can displace these lines. No namespace has such a name.
     */
    static final String ACCOUNTS = "_accounts";

    private static final Pattern NAME = Pattern.compile("(\\d{6,12})\\.jsonl(?:\\.gz)?");
    private static final Pattern ARCHIVE_NAME = Pattern.compile("[a-z0-9-]{1,63}|" + ACCOUNTS);
    private static final String EMPTIED = "emptied";
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The maximum number of entries in the {@link #ends} cache. Each entry takes about 400 bytes. */
    private static final int MAX_CACHED_ENDS = 10_000;

    private final Path directory;

    /**
     * Caches the last line of each archive file. The retention check needs that line's timestamp every minute, and
     * finding the line requires reading the entire file.
     */
    private final Cache<Path, FileEnd> ends = Caffeine.newBuilder()
            .maximumSize(MAX_CACHED_ENDS)
            .executor(Runnable::run)
            .build();

    /** @param auditDirectory the audit directory */
    ArchiveFiles(Path auditDirectory) {
        this.directory = auditDirectory.resolve(DIRECTORY);
    }

    Path directory() {
        return directory;
    }

    Path archiveDirectory(String archive) {
        return directory.resolve(archive);
    }

    Path path(String archive, long number) {
        return archiveDirectory(archive)
                .resolve(String.format(Locale.ROOT, "%06d.jsonl", number) + LineReader.GZIP_SUFFIX);
    }

    /**
     * Returns the path of the uncompressed form of an archive file. Earlier versions of Rollcall did not compress
     * archive files.
     */
    Path uncompressed(String archive, long number) {
        return archiveDirectory(archive).resolve(String.format(Locale.ROOT, "%06d.jsonl", number));
    }

    /** Returns the path of the uncompressed file if it exists, and otherwise the path of the compressed file. */
    Path existing(String archive, long number) {
        Path uncompressed = uncompressed(archive, number);
        return Files.exists(uncompressed) ? uncompressed : path(archive, number);
    }

    /** Returns the temporary path under which an archive file is written before it is renamed to its final path. */
    Path unfinished(String archive, long number) {
        Path path = path(archive, number);
        return path.resolveSibling(path.getFileName() + ".unfinished");
    }

    /** Returns the files of one archive, keyed by file number. */
    SortedMap<Long, Path> of(String archive) throws IOException {
        return AuditFiles.numbered(archiveDirectory(archive), NAME);
    }

    /** Returns the files of all non-empty archives, keyed by archive name and then by file number. */
    SortedMap<String, SortedMap<Long, Path>> list() throws IOException {
        SortedMap<String, SortedMap<Long, Path>> found = new TreeMap<>();
        for (Path entry : AuditFiles.entries(directory)) {
            String name = String.valueOf(entry.getFileName());
            SortedMap<Long, Path> files = ARCHIVE_NAME.matcher(name).matches() ? of(name) : new TreeMap<>();
            if (!files.isEmpty()) {
                found.put(name, files);
            }
        }
        return found;
    }

    /** Returns the names of all archives, including those whose lines have all been deleted. */
    SortedSet<String> names() throws IOException {
        SortedSet<String> names = new TreeSet<>(list().keySet());
        for (Path entry : AuditFiles.entries(directory)) {
            if (Files.exists(entry.resolve(EMPTIED))) {
                names.add(String.valueOf(entry.getFileName()));
            }
        }
        return names;
    }

    /**
     * Reads the state of an archive from disk, considering only the files numbered below {@code before}. If there are
     * no such files, returns the state saved by {@link #writeEmptied}, or empty if none was saved.
     *
     * @throws IOException if the oldest or newest file cannot be read or is not an archive file
     */
    Optional<ArchiveState> state(String archive, long before) throws IOException {
        SortedMap<Long, Path> files = of(archive).headMap(before);
        if (files.isEmpty()) {
            return emptied(archive);
        }
        ArchiveHeader oldest = header(existing(archive, files.firstKey()));
        FileEnd end = end(existing(archive, files.lastKey()));
        return Optional.of(new ArchiveState(
                archive,
                files.firstKey(),
                oldest.afterLine(),
                oldest.afterLink(),
                files.lastKey(),
                end.head().seq(),
                end.link()));
    }

    private Optional<ArchiveState> emptied(String archive) throws IOException {
        Path file = archiveDirectory(archive).resolve(EMPTIED);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        ArchiveHeader end = header(file);
        return Optional.of(new ArchiveState(
                archive,
                end.file() + 1,
                end.afterLine(),
                end.afterLink(),
                end.file(),
                end.afterLine(),
                end.afterLink()));
    }

    /**
     * Writes a marker file that records where an archive's hash chain ends. Called before the archive's last files are
     * deleted, so that the chain can continue when new lines are archived.
     */
    void writeEmptied(ArchiveState state) throws IOException {
        Path file = archiveDirectory(state.name()).resolve(EMPTIED);
        Path unfinished = file.resolveSibling(EMPTIED + ".unfinished");
        Files.deleteIfExists(unfinished);
        AuditFiles.append(
                unfinished,
                new ArchiveHeader(state.name(), state.toFile(), state.lastLine(), state.lastLink())
                        .format()
                        .getBytes(StandardCharsets.US_ASCII));
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        AuditFiles.force(archiveDirectory(state.name()));
    }

    static ArchiveHeader header(Path file) throws IOException {
        try (LineReader lines = new LineReader(file)) {
            return lines.next()
                    .flatMap(ArchiveHeader::parse)
                    .orElseThrow(() -> new IOException(file + " does not start with an archive header"));
        }
    }

    /**
     * The last line of an archive file.
     *
     * @param head the number and hash of the line
     * @param link the hash that chains the line to the previous line of the archive (see {@link ArchivedLine})
     * @param written the timestamp of the line
     */
    record FileEnd(ChainHead head, String link, Instant written) {}

    /**
     * Returns the number, hashes and timestamp of the last line in an archive file.
     *
     * @throws IOException if the file cannot be read, or if its last line is not a valid {@link ArchivedLine}
     */
    FileEnd end(Path file) throws IOException {
        FileEnd cached = ends.getIfPresent(file);
        if (cached != null) {
            return cached;
        }
        String text = lastLine(file);
        ArchivedLine last = ArchivedLine.parse(text)
                .orElseThrow(() -> new IOException(file + " does not end with a valid archived line"));
        FileEnd end = new FileEnd(last.line().head(), last.link(), time(text));
        ends.put(file, end);
        return end;
    }

    /** Returns the timestamp of a line. */
    static Instant time(String line) throws IOException {
        try {
            return Instant.parse(JSON.readTree(line).path("time").asText());
        } catch (DateTimeParseException e) {
            throw new IOException("an audit log line has no valid timestamp: " + AuditEvent.truncate(line), e);
        }
    }

    private static String lastLine(Path file) throws IOException {
        String last = "";
        try (LineReader lines = new LineReader(file)) {
            for (String line = lines.next().orElse(null);
                    line != null && lines.isLineComplete();
                    line = lines.next().orElse(null)) {
                last = line;
            }
        }
        return last;
    }

    /**
     * Deletes the given archive files. They are deleted oldest first, so that a crash partway through leaves no gap in
     * the archive.
     */
    void delete(SortedMap<Long, Path> files) throws IOException {
        for (Path file : files.values()) {
            Files.deleteIfExists(file);
            ends.invalidate(file);
        }
    }
}
