package io.rollcall.server.audit;

import io.rollcall.server.registry.AuditEnd.Lines;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Restores audit log lines that were lost in a machine crash because they had not been forced to disk yet
 * ({@link UnforcedLines}). The lines are copied from the registry's store back to the last log file.
 *
 * <p>After such a crash, the file either ends early or has NUL bytes in place of the lost lines. Valid lines never
 * contain NUL bytes. If the file differs from the store's copy in any other way, the file must have been edited. This
 * class leaves an edited file unchanged, and later startup checks report the edit.
 */
final class CrashRecovery {
    private CrashRecovery() {}

    /**
     * Writes the store's copy of the unforced lines to the log file, if a crash removed them from the file.
     *
     * @param number the number of the last log file
     * @param stored the unforced lines saved in the store, oldest first
     * @return the number of restored lines. This is 0 if the file already contains the saved lines, or if the saved
     *     lines are inconsistent with the file.
     */
    static int restore(AuditFiles files, long number, List<Lines> stored) throws IOException {
        if (stored.isEmpty() || stored.get(0).file() != number) {
            // The store has no backup lines for this file. Any backup lines for an earlier file are not needed, because
            // each file is forced to disk before the next file is started.
            return 0;
        }
        Path file = files.path(number);
        long from = stored.get(0).position();
        byte[] lines = joined(stored).getBytes(StandardCharsets.US_ASCII);
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
            if (access.length() < from || !continuesChain(ChainTail.of(file, from), stored)) {
                return 0;
            }
            byte[] actual = read(access, from, lines.length);
            if (Arrays.equals(actual, lines) || !isCrashDamage(actual, lines)) {
                return 0;
            }
            access.seek(from);
            access.write(lines);
            if (access.read() == 0) {
                // A NUL byte here means that the crash also destroyed later lines. The changes in those lines were
                // never committed, so truncate the file after the restored lines.
                access.setLength(from + lines.length);
            }
            access.getFD().sync();
        }
        return (int) joined(stored).lines().count();
    }

    private static String joined(List<Lines> stored) {
        return stored.stream().map(Lines::text).collect(Collectors.joining());
    }

    /**
     * Returns whether the store's copy of the lines is valid: the lines have correct hashes, occupy consecutive file
     * positions, and continue the hash chain from {@code before}.
     */
    private static boolean continuesChain(ChainTail before, List<Lines> stored) {
        if (before.fault() != null || before.unfinished() > 0) {
            return false;
        }
        long position = stored.get(0).position();
        ChainHead head = before.head().orElse(ChainHead.NONE);
        for (Lines batch : stored) {
            if (batch.file() != stored.get(0).file()
                    || batch.position() != position
                    || !batch.text().endsWith("\n")) {
                return false;
            }
            position += batch.text().length();
            for (String text : batch.text().lines().toList()) {
                AuditLine line = AuditLine.parse(text).orElse(null);
                if (line == null || !line.isHashValid() || !head.isFollowedBy(line)) {
                    return false;
                }
                head = line.head();
            }
        }
        return true;
    }

    private static boolean isCrashDamage(byte[] actual, byte[] lines) {
        for (int i = 0; i < actual.length; i++) {
            if (actual[i] != lines[i] && actual[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** Reads up to {@code maxLength} bytes, or fewer if the file ends first. */
    private static byte[] read(RandomAccessFile access, long from, int maxLength) throws IOException {
        byte[] bytes = new byte[(int) Math.min(maxLength, access.length() - from)];
        access.seek(from);
        access.readFully(bytes);
        return bytes;
    }
}
