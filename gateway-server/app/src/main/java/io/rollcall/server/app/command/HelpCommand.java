package io.rollcall.server.app.command;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

@Command(
        name = "help",
        description = "Shows the help of a command.",
        exitCodeList = {"0:success", "2:the command does not exist"},
        footer = {"  rollcall-gateway help serve", "  rollcall-gateway help audit verify"})
final class HelpCommand extends CommandHelp implements Runnable {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "COMMAND",
            completionCandidates = Names.class,
            description = "The command. Default: lists all commands.")
    private Optional<String> command = Optional.empty();

    @Parameters(index = "1", arity = "0..1", paramLabel = "SUBCOMMAND", description = "One of its subcommands.")
    private Optional<String> subcommand = Optional.empty();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    static final class Names implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Main.commandNames().iterator();
        }
    }

    @Override
    public void run() {
        CommandLine line = spec.root().commandLine();
        for (String name : Stream.concat(command.stream(), subcommand.stream()).toList()) {
            if (!line.getSubcommands().containsKey(name)) {
                throw new UnmatchedArgumentException(line, List.of(name));
            }
            line = line.getSubcommands().get(name);
        }
        line.usage(line.getOut());
    }
}
