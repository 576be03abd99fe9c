package io.rollcall.server.app.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "audit",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {AuditVerifyCommand.class, AuditExportCommand.class},
        descriptionHeading = "%n",
        description = {
            "Verifies or exports the audit log.",
            "",
            "Both commands only read the log, so the gateway may keep running."
        },
        optionListHeading = "%nOptions:%n",
        commandListHeading = "%nCommands:%n",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:success", "2:the arguments are invalid; see each command's help for its other codes"},
        footerHeading = "%nExamples:%n",
        footer = {
            "  rollcall-gateway audit verify /var/lib/rollcall",
            "  rollcall-gateway audit export /var/lib/rollcall > audit.jsonl"
        })
final class AuditCommand {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    boolean isHelpRequested;
}
