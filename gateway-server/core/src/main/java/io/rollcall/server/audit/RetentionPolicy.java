package io.rollcall.server.audit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Selects the files to delete when the audit archives exceed their disk budget. Each archive is guaranteed an equal
 * share of the budget, and may also use space that other archives leave unused. Files are always deleted from the
 * largest archive, oldest first, so an archive that stays within its share never loses lines.
 */
final class RetentionPolicy {
    /**
     * The fraction of the size limit at which alarms begin. Once the archives together use more than this fraction of
     * the limit, an alarm is raised for each archive that exceeds its share.
     */
    private static final double ALARM_THRESHOLD = 0.9;

    private final Map<String, Deque<Long>> sizes = new TreeMap<>();
    private final Map<String, Long> bytesByArchive = new TreeMap<>();
    private final long sharedBytes;
    private final long maxBytes;
    private long totalBytes;

    /**
     * @param sizes the file sizes of each archive in bytes, oldest first
     * @param sharedBytes the disk budget that is divided equally among the archives, in bytes
     * @param maxBytes the current limit on the total size of all archives, in bytes. It can be lower than
     *     {@code sharedBytes} while closed log files are waiting to be archived.
     */
    RetentionPolicy(Map<String, List<Long>> sizes, long sharedBytes, long maxBytes) {
        this.sharedBytes = sharedBytes;
        this.maxBytes = maxBytes;
        sizes.forEach((archive, files) -> {
            long bytes = files.stream().mapToLong(Long::longValue).sum();
            this.sizes.put(archive, new ArrayDeque<>(files));
            bytesByArchive.put(archive, bytes);
            totalBytes += bytes;
        });
    }

    /** Returns each archive's equal share of the disk budget, in bytes. */
    long share() {
        return sharedBytes / Math.max(1, sizes.size());
    }

    /**
     * Returns the archives that use more than their equal share of the budget, or an empty list if total usage is not
     * near the limit.
     */
    List<String> overShare() {
        return totalBytes <= maxBytes * ALARM_THRESHOLD
                ? List.of()
                : bytesByArchive.entrySet().stream()
                        .filter(archive -> archive.getValue() > share())
                        .map(Map.Entry::getKey)
                        .toList();
    }

    /**
     * Returns the number of files to delete from each archive, keyed by archive name. The oldest files are to be
     * deleted first. Archives with nothing to delete are omitted.
     */
    Map<String, Integer> toDelete() {
        Map<String, Integer> deletions = new TreeMap<>();
        Map<String, Long> remaining = new TreeMap<>(bytesByArchive);
        long remainingTotal = totalBytes;
        List<String> archives = new ArrayList<>(sizes.keySet());
        while (remainingTotal > maxBytes) {
            String largest = "";
            for (String archive : archives) {
                if (largest.isEmpty() || remaining.getOrDefault(archive, 0L) > remaining.getOrDefault(largest, 0L)) {
                    largest = archive;
                }
            }
            Deque<Long> files = sizes.getOrDefault(largest, new ArrayDeque<>());
            if (files.isEmpty() || remaining.getOrDefault(largest, 0L) <= share()) {
                // Every archive is within its share of the budget, so the limit is exceeded only because of unarchived
                // log files. Delete nothing more until those files have been archived.
                break;
            }
            long oldest = files.removeFirst();
            remaining.merge(largest, -oldest, Long::sum);
            deletions.merge(largest, 1, Integer::sum);
            remainingTotal -= oldest;
        }
        return deletions;
    }
}
