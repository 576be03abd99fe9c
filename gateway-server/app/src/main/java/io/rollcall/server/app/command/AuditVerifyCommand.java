package io.rollcall.server.app.command;

import io.rollcall.server.store.audit.AuditSource;
import io.rollcall.server.store.audit.ChainHead;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description = {
            "Verifies that the audit log has not been modified.",
            "",
            "Reports the first record that was edited, removed or reordered, and where the retained history of each"
                    + " namespace begins. Records that were deleted by the age or size limit are accepted if the log"
                    + " records their deletion. The gateway may keep running.",
            "",
            "To also detect that the log was truncated, or rewritten from some record onward, pass a head that you"
                    + " saved elsewhere. A head is the sequence number and hash of a checkpoint. The gateway logs the"
                    + " current head, as 'audit log: head SEQ:HASH', at startup, every five minutes and at shutdown.",
            "",
            "In a gateway cluster, each gateway has its own log. Verify each log separately."
        },
        exitCodeList = {
            "0:the log is intact",
            "1:the verification failed",
            "2:the arguments are invalid",
            "3:nothing could be checked"
        },
        footer = {
            "  rollcall-gateway audit verify /var/lib/rollcall",
            "  rollcall-gateway audit verify /var/lib/rollcall --head \"$(cat saved-head)\"",
            "  rollcall-gateway audit verify audit-backup.jsonl"
        })
final class AuditVerifyCommand extends Subcommand {
    /**
     * The exit code if the command could not check the log. The usual exit code for failures, 1, cannot be used,
     * because for this command it means that the log was tampered with.
     */
    static final int NOT_CHECKED = 3;

    @Parameters(
            paramLabel = "LOG",
            description = "A gateway's data directory, a database (*.db), or a file written by 'audit export'.")
    private @Nullable AuditSource log;

    @Option(names = "--head", paramLabel = "SEQ:HASH", description = "A head that the gateway logged earlier.")
    private @Nullable String head;

    @Override
    void run() throws IOException {
        Optional<String> failure = Objects.requireNonNull(log).verify(parseHead(), out()::println);
        if (failure.isPresent()) {
            throw new CommandFailure(ExitCode.FAILED, failure.get(), null);
        }
    }

    @Override
    int failureCode() {
        return NOT_CHECKED;
    }

    private @Nullable ChainHead parseHead() {
        if (head == null) {
            return null;
        }
        return ChainHead.parse(head)
                .orElseThrow(() -> usageError(head + " is not a valid value for --head"
                        + " (expected: a number, a colon and a hash of 64 hex digits)"));
    }
}
