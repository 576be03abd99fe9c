package io.rollcall.server.audit;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the files of one archive (the older audit log lines of one namespace) match the {@link ArchiveState}
 * recorded in the audit log. Each instance is used only once, by a single thread.
 */
final class ArchiveVerifier {
    private final String archive;
    private final ArchiveFiles archiveFiles;
    private final SortedMap<Long, Path> files;
    private final SortedMap<Long, Path> unarchived;
    private final LineVisitor visitor;
    private long lastLine;
    private String lastLink = ArchivedLine.NO_LINK;
    private long lines;
    private @Nullable Summary summary;

    /**
     * @param files the files of this archive, keyed by file number
     * @param unarchived the log files that have not been archived yet, keyed by file number
     * @param visitor called for each verified line of the archive
     */
    ArchiveVerifier(
            String archive,
            ArchiveFiles archiveFiles,
            SortedMap<Long, Path> files,
            SortedMap<Long, Path> unarchived,
            LineVisitor visitor) {
        this.archive = archive;
        this.archiveFiles = archiveFiles;
        this.files = files;
        this.unarchived = unarchived;
        this.visitor = visitor;
    }

    /** A callback that is invoked for each verified line of the archive, and may apply further checks. */
    interface LineVisitor {
        /**
         * @param text the full text of the archived line, including its "link" field
         * @param file the number of the log file that the line comes from
         * @return a description of what is wrong with the line, or empty if the line is acceptable
         */
        Optional<String> read(AuditLine line, String text, long file) throws IOException;
    }

    /**
     * A summary of the retained part of an archive.
     *
     * @param firstLine the number of the oldest retained line
     * @param since the timestamp of that line
     * @param deletedUpTo the number of the last deleted line of this archive, or 0 if there is none
     */
    record Summary(String archive, long firstLine, Instant since, long lines, long deletedUpTo) {}

    /**
     * Verifies the archive. Returns the first fault, or empty if the archive is intact.
     *
     * @param logged the archive's most recently logged state, or empty if the audit log never mentions the archive
     */
    Optional<ChainFault> verify(Optional<ArchiveState> logged) throws IOException {
        long toFile = logged.map(ArchiveState::toFile).orElse(0L);
        long fromFile = logged.map(ArchiveState::fromFile).orElse(1L);
        lastLine = logged.map(ArchiveState::afterLine).orElse(0L);
        lastLink = logged.map(ArchiveState::afterLink).orElse(ArchivedLine.NO_LINK);
        if (fromFile <= toFile && !files.containsKey(fromFile)) {
            return fault(
                    archiveFiles.path(archive, fromFile).toString(),
                    "the file is missing, but its deletion was not logged");
        }
        for (Map.Entry<Long, Path> file : files.entrySet()) {
            long number = file.getKey();
            if (number > toFile && !unarchived.containsKey(number)) {
                return fault(
                        file.getValue().toString(),
                        "unexpected archive file: the audit log has no record of its creation");
            }
            // Verify only the files in the logged range. Older files are waiting to be deleted, and newer files are
            // still being archived.
            if (number >= fromFile && number <= toFile) {
                Optional<ChainFault> fault = verify(file.getValue(), number);
                if (fault.isPresent()) {
                    return fault;
                }
            }
        }
        boolean isComplete = logged.isEmpty()
                || (logged.get().lastLine() == lastLine
                        && logged.get().lastLink().equals(lastLink));
        return isComplete
                ? Optional.empty()
                : fault(
                        archiveFiles.path(archive, toFile) + ":end",
                        "the archive ends at line " + lastLine
                                + ", but the audit log records that the archive should end at line "
                                + logged.get().lastLine());
    }

    private Optional<ChainFault> verify(Path file, long number) throws IOException {
        try (LineReader input = new LineReader(file)) {
            ArchiveHeader header = input.next().flatMap(ArchiveHeader::parse).orElse(null);
            if (header == null
                    || !header.archive().equals(archive)
                    || header.file() != number
                    || header.afterLine() != lastLine
                    || !header.afterLink().equals(lastLink)) {
                return fault(
                        file + ":1",
                        "the hash chain is broken: the file does not follow line " + lastLine + " of this archive");
            }
            for (String text = input.next().orElse(null);
                    text != null;
                    text = input.next().orElse(null)) {
                Optional<String> problem = verifyLine(text, input.isLineComplete(), number);
                if (problem.isPresent()) {
                    return fault(input.location(), problem.get());
                }
            }
        } catch (ZipException | EOFException e) {
            return fault(file + ":end", "the file cannot be fully decompressed (" + e.getMessage() + ")");
        }
        return Optional.empty();
    }

    private Optional<String> verifyLine(String text, boolean isLineComplete, long number) throws IOException {
        ArchivedLine line = ArchivedLine.parse(text).orElse(null);
        if (line == null || !isLineComplete) {
            return Optional.of("the line is incomplete or malformed");
        }
        if (!line.line().isHashValid()) {
            return Optional.of("the hash does not match the line's content");
        }
        if (line.line().seq() <= lastLine || !line.follows(lastLink)) {
            return Optional.of("the hash chain is broken: line " + line.line().seq() + " does not follow line "
                    + lastLine + " of this archive");
        }
        if (summary == null) {
            summary = new Summary(archive, line.line().seq(), ArchiveFiles.time(text), 0, lastLine);
        }
        lastLine = line.line().seq();
        lastLink = line.link();
        if (!unarchived.containsKey(number)) {
            lines++; // lines of a log file that still exists were counted when that file was read
        }
        return visitor.read(line.line(), text, number);
    }

    long lines() {
        return lines;
    }

    /** Returns a summary of the archive, or empty if it has no lines. */
    Optional<Summary> summary() {
        Summary start = summary;
        return start == null
                ? Optional.empty()
                : Optional.of(new Summary(archive, start.firstLine(), start.since(), lines, start.deletedUpTo()));
    }

    private static Optional<ChainFault> fault(String location, String problem) {
        return Optional.of(new ChainFault(location, problem));
    }
}
