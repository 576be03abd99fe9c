package io.rollcall.server.audit;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of verifying the last lines of a log file. Only the last {@value #WINDOW} bytes are read, so that startup
 * time does not depend on the size of the log. To verify the entire log, use {@link ChainVerifier}.
 *
 * @param first the number of the first line that was read, or 0 if there is none
 * @param head the number and hash of the last valid line, or empty if there is none
 * @param length the length of the file up to the end of its last complete line, in bytes
 * @param unfinished the length of an incomplete last line left by a crash, in bytes
 * @param fault the position of the first invalid line, or null if all lines are valid
 */
record ChainTail(
        long first,
        Optional<ChainHead> head,
        long length,
        long unfinished,
        @Nullable String fault) {
    static final int WINDOW = 256 << 10;

    static ChainTail of(Path file) throws IOException {
        return of(file, Files.size(file));
    }

    /** Reads and verifies the last lines of the file, treating the file as if it were only {@code size} bytes long. */
    static ChainTail of(Path file, long size) throws IOException {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "r")) {
            long from = Math.max(0, size - WINDOW);
            byte[] bytes = new byte[(int) (size - from)];
            access.seek(from);
            access.readFully(bytes);
            String text = new String(bytes, StandardCharsets.ISO_8859_1);
            // Unless reading started at the beginning of the file, the first line may be incomplete, so skip it.
            int begin = from == 0 ? 0 : text.indexOf('\n') + 1;
            int end = text.lastIndexOf('\n') + 1;
            if (from > 0 && begin >= end) {
                return new ChainTail(0, Optional.empty(), size, 0, "byte " + from);
            }
            return of(text.substring(begin, end), from + begin, size);
        }
    }

    private static ChainTail of(String lines, long offset, long size) {
        ChainHead head = null;
        long first = 0;
        long position = offset;
        for (String text : lines.isEmpty() ? new String[0] : lines.split("\n", -1)) {
            if (position == offset + lines.length()) {
                break; // split() returns an empty string after the last line feed
            }
            AuditLine line =
                    AuditLine.parse(text).filter(AuditLine::isHashValid).orElse(null);
            if (line == null || (head != null && !head.isFollowedBy(line))) {
                return new ChainTail(first, Optional.ofNullable(head), size, 0, "byte " + position);
            }
            first = first == 0 ? line.seq() : first;
            head = line.head();
            position += text.length() + 1;
        }
        return new ChainTail(first, Optional.ofNullable(head), position, size - position, null);
    }
}
