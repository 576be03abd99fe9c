package io.rollcall.server.app.command;

import io.rollcall.server.store.audit.AuditSource;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "export",
        description = {
            "Prints the audit log as JSON lines.",
            "",
            "The records have their original text and order. The gateway may keep running. A complete export is a"
                    + " backup of the log, and 'audit verify' can verify it."
        },
        exitCodeList = {"0:success", "1:the export failed", "2:the arguments are invalid"},
        footer = {
            "  rollcall-gateway audit export /var/lib/rollcall > audit.jsonl",
            "  rollcall-gateway audit export /var/lib/rollcall --namespace alpha --since 2026-01-31T12:00:00Z"
        })
final class AuditExportCommand extends Subcommand {
    @Parameters(
            paramLabel = "LOG",
            description = "A gateway's data directory, a database (*.db), or an earlier export.")
    private AuditSource log = new AuditSource(Path.of(""));

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description = "Prints only the records of this namespace, or of the chain _gateway, _team-ID, _accounts or"
                    + " _checkpoints.")
    private String chain = "";

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Prints only the records from this time on, such as 2026-01-31T12:00:00Z.")
    private String since = "";

    @Override
    void run() throws IOException {
        // Write to the file descriptor of standard output directly. The writer from out() does not throw when a write
        // fails, so after a pipe has closed, the export would keep reading to the end of the log.
        log.export(chain, start(), new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)));
    }

    private Instant start() {
        try {
            return since.isEmpty() ? Instant.EPOCH : OffsetDateTime.parse(since).toInstant();
        } catch (DateTimeParseException _) {
            throw usageError("--since: " + since + " (expected: a time like 2026-01-31T12:00:00Z)");
        }
    }
}
