package io.rollcall.server.store.audit;

import io.rollcall.text.Printable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/** Writes audit records as JSON lines, for {@code rollcall-gateway audit export}. */
public final class AuditExport {
    private AuditExport() {}

    /**
     * Writes the original text of the matching records, in order. Text that is not a valid record matches every filter
     * except a namespace, so that an export does not hide damage.
     *
     * @param chain the namespace or other chain to export, or empty for all
     * @param start the time of the oldest records to export
     */
    public static void write(AuditSource source, String chain, Instant start, OutputStream out) throws IOException {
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
}
