package io.rollcall.server.app.command;

import picocli.CommandLine.Command;

@Command(
        name = "audit",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {AuditVerifyCommand.class, AuditExportCommand.class},
        description = {
            "Verifies or exports the audit log.",
            "",
            "Both commands only read the log, so the gateway may keep running."
        },
        commandListHeading = "%nCommands:%n",
        exitCodeList = {"0:success", "2:the arguments are invalid; see each command's help for its other codes"},
        footer = {
            "  rollcall-gateway audit verify /var/lib/rollcall",
            "  rollcall-gateway audit export /var/lib/rollcall > audit.jsonl"
        })
final class AuditCommand extends CommandHelp {}
