package io.rollcall.server.command;

import io.rollcall.server.audit.AuditSource;
import io.rollcall.server.audit.ChainHead;
import io.rollcall.server.audit.LogVerification;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
            "Given the logs of all gateways in a gateway cluster, the command also checks that no gateway's log is"
                    + " missing, and that each committed revision of a namespace is in the log of the gateway that"
                    + " owned the namespace."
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
            "  rollcall-gateway audit verify gateway-1.jsonl gateway-2.jsonl gateway-3.jsonl"
        })
final class AuditVerifyCommand extends Subcommand {
    /** The exit code if the command could not check the log. Exit code 1 would wrongly indicate tampering. */
    static final int NOT_CHECKED = 3;

    @Parameters(
            paramLabel = "LOG",
            arity = "1..*",
            description = "A gateway's data directory, a database (*.db), or a file written by 'audit export'.")
    private List<AuditSource> logs = new ArrayList<>();

    @Option(
            names = "--head",
            paramLabel = "SEQ:HASH",
            description = "A head that the gateway logged earlier. Works with only one LOG.")
    private @Nullable String head;

    @Option(
            names = "--without",
            paramLabel = "GATEWAY",
            split = ",",
            hideParamSyntax = true,
            description = "The ID of a gateway whose log is known to be lost. May be repeated.")
    private List<String> lostGateways = new ArrayList<>();

    @Override
    void run() throws IOException, InterruptedException {
        Optional<String> failure =
                new LogVerification(logs, parseHead(), Set.copyOf(lostGateways), out()::println).run();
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
        if (logs.size() > 1) {
            throw usageError("--head works with only one LOG");
        }
        return ChainHead.parse(head)
                .orElseThrow(() -> usageError(head + " is not a valid value for --head"
                        + " (expected: a number, a colon and a hash of 64 hex digits)"));
    }
}
