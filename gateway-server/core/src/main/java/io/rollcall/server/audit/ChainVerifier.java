package io.rollcall.server.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entire audit log and finds the first invalid line. The unarchived log files are checked first, then the
 * {@code gateway} archive, and finally the archive of each namespace. The {@code gateway} archive holds the lines that
 * belong to no namespace. Those lines record what every archive should contain, so the {@code gateway} archive is
 * checked before the other archives. Lines may be missing only at the start of an archive, and only if the log records
 * their deletion.
 *
 * <p>The hash chain by itself cannot reveal that the latest lines were removed, or that all lines after some point were
 * rewritten with recomputed hashes. To detect these attacks, pass a {@link ChainHead} that was saved outside the log.
 *
 * <p>Each instance is used only once, by a single thread.
 */
final class ChainVerifier {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final AuditFiles files;
    private final ArchiveFiles archiveFiles;
    private final @Nullable ChainHead expected;
    private final LineReader.LineConsumer lineConsumer;
    private final Map<Long, AuditLine> firstLines = new HashMap<>();
    private final List<ArchiveVerifier.Summary> archives = new ArrayList<>();
    private ChainHead head = ChainHead.NONE;
    private long lines;
    private long oldestLoggedFile = 1;
    private boolean isHeadSeen;

    /**
     * @param expected the number and hash of a line that the log must contain, or null to skip this check. The value
     *     comes from a copy that was saved outside the log.
     * @param lineConsumer receives each line whose hash is valid. A line may be delivered twice if its file is being
     *     archived.
     */
    ChainVerifier(Path directory, @Nullable ChainHead expected, LineReader.LineConsumer lineConsumer) {
        this.lineConsumer = lineConsumer;
        this.files = new AuditFiles(directory);
        this.archiveFiles = new ArchiveFiles(directory);
        this.expected = expected;
    }

    /** Returns the first fault, or empty if the log is intact. */
    Optional<ChainFault> verify() throws IOException {
        SortedMap<Long, Path> present = files.list();
        SortedMap<String, SortedMap<Long, Path>> archived = archiveFiles.list();
        if (present.isEmpty()) {
            return fault(files.directory().toString(), "no audit log files found (audit-000001.jsonl or later)");
        }
        ArchiveManifest latest = new ArchiveManifest();
        for (Map.Entry<Long, Path> file : present.entrySet()) {
            boolean isFirst = !present.containsKey(file.getKey() - 1);
            Optional<ChainFault> found = verify(file.getValue(), file.getKey(), isFirst, latest);
            if (found.isPresent()) {
                return found;
            }
        }
        return verify(present, archived, latest);
    }

    private Optional<ChainFault> verify(
            SortedMap<Long, Path> present, SortedMap<String, SortedMap<Long, Path>> archived, ArchiveManifest latest)
            throws IOException {
        ArchiveManifest all = new ArchiveManifest();
        Optional<ChainFault> found = verify(ArchiveFiles.GATEWAY, present, archived, latest, all);
        all.addAll(latest);
        if (found.isEmpty()) {
            found = checkMissingFiles(present, all);
        }
        TreeSet<String> others = new TreeSet<>(archived.keySet());
        others.addAll(all.archives().keySet());
        others.remove(ArchiveFiles.GATEWAY);
        for (String archive : others) {
            if (found.isEmpty()) {
                found = verify(archive, present, archived, all, new ArchiveManifest());
            }
        }
        return found.isPresent() ? found : checkHeadSeen(present);
    }

    /**
     * Checks that each missing log file was archived, and that the first line of the following file continues the
     * archived file's hash chain.
     */
    private Optional<ChainFault> checkMissingFiles(SortedMap<Long, Path> present, ArchiveManifest all) {
        for (Map.Entry<Long, AuditLine> firstLine : new TreeMap<>(firstLines).entrySet()) {
            long before = firstLine.getKey() - 1;
            Optional<ChainHead> end = all.endOf(before);
            if (end.isPresent() && !end.get().isFollowedBy(firstLine.getValue())) {
                return fault(
                        files.path(firstLine.getKey()) + ":1",
                        "the hash chain is broken: line " + firstLine.getValue().seq() + " does not follow line "
                                + end.get().seq());
            }
            boolean isKnown = present.containsKey(before) || end.isPresent();
            if (!isKnown && present.containsKey(firstLine.getKey()) && firstLine.getKey() > present.firstKey()) {
                return fault(files.path(before).toString(), "the file is missing");
            }
        }
        long first = present.firstKey();
        if (oldestLoggedFile < first && all.endOf(first - 1).isEmpty()) {
            return fault(
                    files.path(oldestLoggedFile).toString(), "the file is missing, but its deletion was not logged");
        }
        return Optional.empty();
    }

    private Optional<ChainFault> checkHeadSeen(SortedMap<Long, Path> present) {
        if (expected == null || isHeadSeen) {
            return Optional.empty();
        }
        return expected.seq() > head.seq()
                ? fault(
                        files.path(present.lastKey()) + ":end",
                        "the log may have been truncated: it ends at line " + head.seq()
                                + ", but --head refers to line " + expected.seq())
                : fault(
                        files.directory().toString(),
                        "line " + expected.seq() + " is no longer retained, so it cannot be compared with --head");
    }

    private Optional<ChainFault> verify(
            String archive,
            SortedMap<Long, Path> present,
            SortedMap<String, SortedMap<Long, Path>> archived,
            ArchiveManifest manifest,
            ArchiveManifest collected)
            throws IOException {
        ArchiveVerifier verifier = new ArchiveVerifier(
                archive, archiveFiles, archived.getOrDefault(archive, new TreeMap<>()), present, (line, text, file) -> {
                    collected.read(text);
                    lineConsumer.accept(line.seq(), text);
                    if (isFileStart(text)) {
                        firstLines.put(file, line);
                    }
                    return compare(line.head());
                });
        Optional<ChainFault> found = verifier.verify(manifest.of(archive));
        verifier.summary().ifPresent(archives::add);
        lines += verifier.lines();
        return found;
    }

    ChainHead head() {
        return head;
    }

    /** Returns the number of lines read. */
    long lines() {
        return lines;
    }

    /** Returns a summary of each non-empty archive. */
    List<ArchiveVerifier.Summary> archives() {
        return archives;
    }

    private Optional<ChainFault> verify(Path file, long number, boolean isFirst, ArchiveManifest manifest)
            throws IOException {
        try (LineReader reader = new LineReader(file)) {
            boolean isFirstLine = true;
            for (String text = reader.next().orElse(null);
                    text != null;
                    text = reader.next().orElse(null)) {
                if (!reader.isLineComplete()) {
                    return fault(reader.location(), "the line is incomplete");
                }
                AuditLine line = AuditLine.parse(text).orElse(null);
                if (line == null || !line.isHashValid()) {
                    return fault(
                            reader.location(),
                            line == null ? "not a valid audit log line" : "the hash does not match the line's content");
                }
                boolean isOldest = isFirst
                        && isFirstLine
                        && number
                                > 1; // if the previous file is missing, checkMissingFiles() verifies this line instead
                if (!isOldest && !head.isFollowedBy(line)) {
                    return fault(
                            reader.location(),
                            "the hash chain is broken: line " + line.seq() + " does not follow line " + head.seq());
                }
                if (isFirstLine && !isStartOfFile(number, text)) {
                    return fault(
                            reader.location(),
                            "the file does not start with a 'file-begun' event that names this file");
                }
                if (isFirstLine) {
                    firstLines.put(number, line);
                }
                isFirstLine = false;
                head = line.head();
                lines++;
                manifest.read(text);
                lineConsumer.accept(line.seq(), text);
                Optional<String> mismatch = compare(head);
                if (mismatch.isPresent()) {
                    return fault(reader.location(), mismatch.get());
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> compare(ChainHead line) {
        if (expected == null || expected.seq() != line.seq()) {
            return Optional.empty();
        }
        isHeadSeen = true;
        return expected.equals(line)
                ? Optional.empty()
                : Optional.of("line " + line.seq() + " does not have the hash given in --head");
    }

    private boolean isStartOfFile(long number, String line) throws IOException {
        JsonNode begun = JSON.readTree(line);
        oldestLoggedFile = begun.path("oldest_file").asLong();
        return isFileStart(line) && begun.path("file").asLong() == number;
    }

    private static boolean isFileStart(String line) throws IOException {
        String eventName = AuditEvent.Kind.FILE_BEGUN.logName();
        return line.contains(eventName)
                && JSON.readTree(line).path("event").asText().equals(eventName);
    }

    private static Optional<ChainFault> fault(String location, String problem) {
        return Optional.of(new ChainFault(location, problem));
    }
}
