package io.rollcall.server.audit;

import io.rollcall.server.ops.watchdog.Program;
import io.rollcall.text.Printable;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;

/** Prints audit records as JSON lines. This is the main class of {@code scripts/audit-export}. */
public final class AuditExportTool {
    private static final String PREFIX = "audit-export: ";
    private static final int FAILED = 1;
    private static final int BAD_ARGUMENTS = 2;

    private AuditExportTool() {}

    /** @param arguments the log's path and the values of {@code --namespace} and {@code --since}, which may be empty */
    public static void main(String[] arguments) {
        Program.run(PREFIX, FAILED, () -> {
            // System.out would ignore a failed write, and the export would continue to the end of the log.
            OutputStream out = new BufferedOutputStream(new FileOutputStream(FileDescriptor.out));
            try {
                export(AuditSource.of(arguments[0]), arguments[1], arguments[2], out);
            } catch (IllegalArgumentException e) {
                Program.exit(PREFIX + e.getMessage(), BAD_ARGUMENTS);
            }
        });
    }

    /**
     * Writes the original text of the matching records, in order. Text that is not a valid record matches every filter
     * except a namespace, so that an export does not hide damage.
     *
     * @param chain the namespace or other chain to export, or empty for all
     * @param since the time of the oldest records to export (RFC 3339), or empty for all
     */
    static void export(AuditSource source, String chain, String since, OutputStream out) throws IOException {
        Instant start = since.isEmpty() ? Instant.EPOCH : parseTime(since);
        source.forEach(text -> {
            boolean matches = AuditRecord.parse(text)
                    .map(record -> (chain.isEmpty() || record.chain().equals(chain)) && !record.isBefore(start))
                    .orElse(chain.isEmpty());
            if (matches) {
                out.write((Printable.line(text) + "\n").getBytes(StandardCharsets.UTF_8));
            }
        });
        out.flush();
    }

    private static Instant parseTime(String text) {
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException("--since: " + text + " (expected: a time like 2026-01-31T12:00:00Z)", e);
        }
    }
}
