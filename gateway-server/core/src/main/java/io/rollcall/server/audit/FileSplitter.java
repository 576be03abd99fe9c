package io.rollcall.server.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.rollcall.server.namespace.NamespaceName;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a closed log file and copies its lines to the compressed archives of their namespaces. A file that fails
 * verification is not archived, so that it remains available as evidence.
 *
 * <p>The operation can be repeated after an interruption at any point, because each archive file is written under a
 * temporary name, synced and then renamed. This class buffers about {@value #MAX_BUFFERED_BYTES} bytes, regardless of
 * the number of archives. It is not thread-safe.
 */
final class FileSplitter {
    private static final int MAX_BUFFERED_BYTES = 8 << 20;
    private static final JsonFactory JSON = new JsonFactory();

    private final AuditFiles files;
    private final ArchiveFiles archiveFiles;
    private final Consumer<ArchiveStep> onStep;

    /** @param onStep called after each archiving step, so that tests can simulate a crash at that point */
    FileSplitter(AuditFiles files, ArchiveFiles archiveFiles, Consumer<ArchiveStep> onStep) {
        this.files = files;
        this.archiveFiles = archiveFiles;
        this.onStep = onStep;
    }

    /**
     * The result of splitting a file.
     *
     * @param end the number and hash of the file's last line
     * @param archives the new state of each archive that received lines
     */
    record Result(ChainHead end, List<ArchiveState> archives) {
        Result {
            archives = List.copyOf(archives);
        }
    }

    /** Thrown if a log file was modified or corrupted after it was written. */
    static final class CorruptFileException extends Exception {
        private static final long serialVersionUID = 1;

        CorruptFileException(String location, String problem) {
            super(new ChainFault(location, problem).toString());
        }
    }

    /** The output buffer and progress for one of the archives into which the log file is being split. */
    private static final class Part {
        private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        private ArchiveState state;
        private boolean isStarted;

        Part(ArchiveState state) {
            this.state = state;
        }
    }

    /**
     * Copies the lines of the file with this number to the archives. The file itself is left unchanged.
     *
     * @param before the number and hash of the line that must precede the file, or null if they are unknown
     * @throws CorruptFileException if a line is invalid, in which case nothing is archived
     * @throws IOException if the file cannot be read or the archives cannot be written
     */
    Result split(long number, @Nullable ChainHead before) throws IOException, CorruptFileException {
        Map<String, Part> parts = new TreeMap<>();
        try {
            ChainHead end = read(number, before, parts);
            requireNextFileContinuesChain(number, end);
            for (Part part : parts.values()) {
                flush(part, number);
            }
            onStep.accept(ArchiveStep.WRITTEN);
            rename(parts.keySet(), number);
            onStep.accept(ArchiveStep.RENAMED);
            return new Result(
                    end, parts.values().stream().map(part -> part.state).toList());
        } catch (CorruptFileException e) {
            for (String archive : parts.keySet()) {
                Files.deleteIfExists(archiveFiles.unfinished(archive, number));
            }
            throw e;
        }
    }

    private ChainHead read(long number, @Nullable ChainHead before, Map<String, Part> parts)
            throws IOException, CorruptFileException {
        ChainHead head = before;
        int bufferedBytes = 0;
        try (LineReader lines = new LineReader(files.path(number))) {
            for (String text = lines.next().orElse(null);
                    text != null;
                    text = lines.next().orElse(null)) {
                AuditLine line = AuditLine.parse(text).orElse(null);
                if (line == null || !line.isHashValid() || !lines.isLineComplete()) {
                    throw new CorruptFileException(lines.location(), "the line is incomplete or was modified");
                }
                if (head != null && !head.isFollowedBy(line)) {
                    throw new CorruptFileException(
                            lines.location(),
                            "the hash chain is broken: line " + line.seq() + " does not follow line " + head.seq());
                }
                head = line.head();
                bufferedBytes += add(text, line, number, parts);
                if (bufferedBytes > MAX_BUFFERED_BYTES) {
                    for (Part part : parts.values()) {
                        flush(part, number);
                    }
                    bufferedBytes = 0;
                }
            }
        }
        if (head == null || parts.isEmpty()) {
            throw new CorruptFileException(files.path(number).toString(), "the file is empty");
        }
        return head;
    }

    /**
     * Checks that the next log file continues the hash chain from {@code end}, which is the last line in the file being
     * archived. A mismatch reveals that the file being archived was truncated.
     */
    private void requireNextFileContinuesChain(long number, ChainHead end) throws IOException, CorruptFileException {
        Path next = files.path(number + 1);
        if (!Files.exists(next)) {
            return;
        }
        try (LineReader lines = new LineReader(next)) {
            AuditLine first = lines.next().flatMap(AuditLine::parse).orElse(null);
            if (first != null && !end.isFollowedBy(first)) {
                throw new CorruptFileException(
                        files.path(number) + ":end",
                        "the hash chain is broken: this file ends at line " + end.seq()
                                + ", but the next file expects a different previous line, numbered "
                                + (first.seq() - 1));
            }
        }
    }

    private int add(String text, AuditLine line, long number, Map<String, Part> parts) throws IOException {
        String archive = archiveOf(text);
        Part part = parts.get(archive);
        if (part == null) {
            part = new Part(initialState(archive, number));
            parts.put(archive, part);
        }
        ArchiveState before = part.state;
        String link = ArchivedLine.link(before.lastLink(), line.hash());
        part.state = new ArchiveState(
                archive, before.fromFile(), before.afterLine(), before.afterLink(), number, line.seq(), link);
        byte[] bytes = ArchivedLine.format(text, link).getBytes(StandardCharsets.ISO_8859_1);
        if (part.buffer.size() == 0 && !part.isStarted) {
            part.buffer.writeBytes(new ArchiveHeader(archive, number, before.lastLine(), before.lastLink())
                    .format()
                    .getBytes(StandardCharsets.US_ASCII));
        }
        part.buffer.writeBytes(bytes);
        return bytes.length;
    }

    /**
     * Returns the archive's state before the lines from log file {@code number} are added. If all of the archive's
     * earlier lines were deleted, its hash chain continues from the last deleted line.
     */
    private ArchiveState initialState(String archive, long number) throws IOException {
        ArchiveState before = archiveFiles.state(archive, number).orElse(null);
        if (before != null && !before.isEmpty()) {
            return before;
        }
        long line = before == null ? 0 : before.lastLine();
        String link = before == null ? ArchivedLine.NO_LINK : before.lastLink();
        return new ArchiveState(archive, number, line, link, number - 1, line, link);
    }

    private void flush(Part part, long number) throws IOException {
        String archive = part.state.name();
        Path unfinished = archiveFiles.unfinished(archive, number);
        if (!part.isStarted) {
            AuditFiles.ensureDirectory(archiveFiles.directory());
            AuditFiles.ensureDirectory(archiveFiles.archiveDirectory(archive));
            Files.deleteIfExists(unfinished); // an interrupted attempt may have left a partial file
            part.isStarted = true;
        }
        AuditFiles.append(unfinished, compressed(part.buffer));
        part.buffer.reset();
    }

    /**
     * Compresses the text into a self-contained gzip member. Several members can be concatenated to form one gzip file
     * (RFC 1952 §2.2).
     */
    private static byte[] compressed(ByteArrayOutputStream text) throws IOException {
        ByteArrayOutputStream member = new ByteArrayOutputStream(text.size() / 4 + 64);
        try (GZIPOutputStream gzip = new FastGzip(member)) {
            text.writeTo(gzip);
        }
        return member.toByteArray();
    }

    /**
     * A gzip stream that uses the fastest compression level. For audit log lines, this halves the CPU time and makes
     * the output only about 10% larger.
     */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    private void rename(Iterable<String> archives, long number) throws IOException {
        for (String archive : archives) {
            // If an earlier version of Rollcall crashed while archiving this log file, it may have left an uncompressed
            // archive file. Delete that duplicate.
            Files.deleteIfExists(archiveFiles.uncompressed(archive, number));
            // The move replaces any target file left by an earlier attempt that was interrupted by a crash.
            Files.move(
                    archiveFiles.unfinished(archive, number),
                    archiveFiles.path(archive, number),
                    StandardCopyOption.ATOMIC_MOVE);
            AuditFiles.force(archiveFiles.archiveDirectory(archive));
        }
        AuditFiles.force(archiveFiles.directory());
        AuditFiles.force(files.directory());
    }

    /**
     * Returns the name of the archive in which a line belongs: the line's namespace if it has one, and otherwise
     * {@link ArchiveFiles#ACCOUNTS} or {@link ArchiveFiles#GATEWAY}.
     */
    static String archiveOf(String line) throws IOException {
        Map<String, String> fields = new HashMap<>();
        try (JsonParser json = JSON.createParser(line)) {
            json.nextToken();
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String name = json.currentName();
                JsonToken value = json.nextToken();
                if (name.equals("namespace") && value == JsonToken.VALUE_STRING) {
                    return archiveName(json.getText());
                }
                fields.put(name, json.getText());
                json.skipChildren();
            }
        }
        return ConsoleActionAudit.isAccountChange(fields) ? ArchiveFiles.ACCOUNTS : ArchiveFiles.GATEWAY;
    }

    private static String archiveName(String namespace) {
        try {
            return new NamespaceName(namespace).value();
        } catch (IllegalArgumentException e) {
            return ArchiveFiles.GATEWAY; // treat an invalid name like a missing namespace
        }
    }
}
