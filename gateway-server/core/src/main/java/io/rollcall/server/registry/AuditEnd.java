package io.rollcall.server.registry;

import java.util.List;

/**
 * The most recent part of the audit log. The store saves a copy of this part with every commit, so a single disk flush
 * makes both the registry changes and their audit lines durable. If lines are missing from the audit log file after a
 * machine crash, the gateway restores them from that copy the next time it starts.
 *
 * @param head the sequence number and hash of the log's last line, formatted as text, or empty if there is no audit log
 * @param unforced the lines written since the log file was last forced to disk (fsync), oldest first
 */
public record AuditEnd(String head, List<Lines> unforced) {
    /** The value used when there is no audit log. */
    public static final AuditEnd NONE = new AuditEnd("", List.of());

    public AuditEnd {
        unforced = List.copyOf(unforced);
    }

    /**
     * A group of audit log lines that were written together.
     *
     * @param file the number of the log file
     * @param position the byte offset of the first line in that file
     * @param text the lines in ASCII, each terminated by a line feed
     */
    public record Lines(long file, long position, String text) {}
}
