package io.rollcall.server.app.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The help option and the layout of the help, which all commands and groups of commands share. */
@Command(
        sortOptions = false,
        sortSynopsis = false,
        descriptionHeading = "%n",
        parameterListHeading = "%nArguments:%n",
        optionListHeading = "%nOptions:%n",
        exitCodeListHeading = "%nExit codes:%n",
        footerHeading = "%nExamples:%n")
abstract class CommandHelp {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            order = Integer.MAX_VALUE,
            description = "Shows this help.")
    boolean isHelpRequested;
}
