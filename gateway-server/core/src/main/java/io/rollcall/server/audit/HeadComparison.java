package io.rollcall.server.audit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks at startup that the audit log is consistent with the registry's store. With each commit, the store saves the
 * log's head, which is the number and hash of the last log line. An intact log may extend past the saved head, because
 * each change is logged before it is committed. An intact log never ends before the saved head, because lines lost in a
 * machine crash are restored before this comparison.
 *
 * <p>Only unarchived files are searched. {@link ChainVerifier} checks archived lines.
 */
final class HeadComparison {
    private final AuditFiles files;
    private final ChainHead logHead;

    /** @param logHead the number and hash of the log's last line at startup */
    HeadComparison(AuditFiles files, ChainHead logHead) {
        this.files = files;
        this.logHead = logHead;
    }

    /**
     * Compares the audit log with the line number and hash that the registry's store saved. Returns a description of
     * the mismatch, without trailing punctuation, or empty if the log matches.
     *
     * @param storedHead the saved line number and hash in the form {@code SEQ:HASH}, or an empty string if none was
     *     saved
     */
    Optional<String> compareWith(String storedHead) throws IOException {
        if (storedHead.isEmpty()) {
            return Optional.empty();
        }
        ChainHead expected = ChainHead.parse(storedHead).orElse(null);
        if (expected == null) {
            return Optional.of(
                    "the store's record of the last audit line cannot be parsed: " + AuditEvent.truncate(storedHead));
        }
        if (expected.seq() > logHead.seq()) {
            return Optional.of("at startup, the log's last line was line " + logHead.seq()
                    + ", but according to the store, the log had already reached line " + expected.seq());
        }
        return lineOf(expected.seq())
                .filter(line -> !line.hash().equals(expected.hash()))
                .map(line -> "line " + line.seq() + " does not match the hash that the store recorded for it");
    }

    private Optional<AuditLine> lineOf(long seq) throws IOException {
        SortedMap<Long, Path> present = files.list();
        for (Map.Entry<Long, Path> file : present.entrySet()) {
            if (startsAtOrBefore(present.get(file.getKey() + 1), seq)) {
                continue; // the line is in a later file
            }
            try (LineReader lines = new LineReader(file.getValue())) {
                for (String text = lines.next().orElse(null);
                        text != null;
                        text = lines.next().orElse(null)) {
                    Optional<AuditLine> line = AuditLine.parse(text);
                    if (line.isPresent() && line.get().seq() >= seq) {
                        return line.filter(read -> read.seq() == seq);
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** Returns whether the number of the file's first line is at most {@code seq}. */
    private static boolean startsAtOrBefore(@Nullable Path file, long seq) throws IOException {
        if (file == null) {
            return false;
        }
        try (LineReader lines = new LineReader(file)) {
            return lines.next()
                    .flatMap(AuditLine::parse)
                    .filter(first -> first.seq() <= seq)
                    .isPresent();
        }
    }
}
