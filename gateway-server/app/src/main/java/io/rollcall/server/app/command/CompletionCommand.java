package io.rollcall.server.app.command;

import picocli.AutoComplete;
import picocli.CommandLine.Command;

@Command(
        name = "completion",
        description = {
            "Prints a completion script for bash and zsh.",
            "",
            "The same script works in both shells. It completes commands, options and fixed values, including the settings of"
                    + " 'serve'. To load it in every shell, add the example to ~/.bashrc or ~/.zshrc."
        },
        exitCodeList = "0:success",
        footer = "  source <(rollcall-gateway completion)")
final class CompletionCommand extends Subcommand {
    @Override
    void run() {
        out().print(AutoComplete.bash(Main.NAME, Main.commandLine()));
    }
}
