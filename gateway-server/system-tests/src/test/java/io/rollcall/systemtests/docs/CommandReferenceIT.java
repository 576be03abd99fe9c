package io.rollcall.systemtests.docs;

import static io.rollcall.server.testing.GeneratedDocs.header;
import static io.rollcall.server.testing.GeneratedDocs.row;

import io.rollcall.server.base.config.Setting;
import io.rollcall.server.testing.GeneratedDocs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the command reference from the help texts of both programs, and verifies that it is up to date. */
@Tag("lint")
class CommandReferenceIT {

    private static final String PAGE = "docs/reference/commands.md";
    private static final String NODE_PORT_MIXIN = "gateway";

    @Test
    void everyCommandAndOption_isDocumented() throws IOException {
        CommandLine client = io.rollcall.cli.Main.commandLine();
        CommandSpec status = client.getSubcommands().get("status").getCommandSpec();
        StringBuilder exitCodes = new StringBuilder(header("Code", "Meaning"));
        client.getCommandSpec()
                .usageMessage()
                .exitCodeList()
                .forEach((code, meaning) -> exitCodes.append(row(code, meaning)));

        GeneratedDocs.check(
                PAGE,
                "common options",
                table(List.of(
                        status.findOption("--admin"), status.findOption("--json"), status.findOption("--timeout"))));
        GeneratedDocs.check(
                PAGE,
                "node port options",
                table(status.mixins().get(NODE_PORT_MIXIN).args()));
        GeneratedDocs.check(PAGE, "exit codes", exitCodes.toString());
        GeneratedDocs.check(PAGE, "rollcall", sections(client));
        GeneratedDocs.check(PAGE, "rollcall-gateway", sections(io.rollcall.server.app.command.Main.commandLine()));
    }

    private static String sections(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .map(command ->
                        command.getSubcommands().isEmpty() ? section(command.getCommandSpec()) : sections(command))
                .collect(Collectors.joining());
    }

    private static String section(CommandSpec command) {
        List<ArgSpec> own = new ArrayList<>(command.positionalParameters());
        Set<String> shared = new TreeSet<>();
        for (OptionSpec option : command.options()) {
            if (!option.hidden() && !option.usageHelp() && !option.versionHelp()) {
                sharedAs(command, option).ifPresentOrElse(shared::add, () -> own.add(option));
            }
        }
        return "\n### " + command.qualifiedName() + "\n\n"
                + text(command.usageMessage().description()) + "\n\n"
                + (own.isEmpty() ? "" : table(own) + "\n")
                + (shared.isEmpty() ? "" : "Shared options: " + String.join(", ", shared) + ".\n\n")
                + "```sh\n"
                + String.join("\n", command.usageMessage().footer()).formatted().stripIndent() + "\n```\n";
    }

    /** Returns a reference to an option that is described elsewhere. */
    private static Optional<String> sharedAs(CommandSpec command, OptionSpec option) {
        String name = option.longestName();
        if (command.root().name().equals("rollcall-gateway")) {
            boolean hasAllSettings = command.options().size() >= Setting.all().size();
            boolean isSetting = Setting.all().stream()
                    .anyMatch(setting -> setting.hasOption() && name.equals("--" + setting.name()));
            return hasAllSettings && isSetting ? Optional.of("all [settings](settings.md)") : Optional.empty();
        }
        if (command.mixins().getOrDefault(NODE_PORT_MIXIN, CommandSpec.create()).findOption(name) != null) {
            return Optional.of("those of the [node port](#shared-options)");
        }
        boolean isSharedTimeout = name.equals("--timeout") && command.mixins().containsKey("timeout");
        return isSharedTimeout || List.of("--admin", "--json").contains(name)
                ? Optional.of("`" + name + "`")
                : Optional.empty();
    }

    private static String table(List<ArgSpec> arguments) {
        StringBuilder table = new StringBuilder(header("Argument", "Description"));
        for (ArgSpec argument : arguments) {
            String required =
                    argument.isOption() && argument.required() && argument.group() == null ? " Required." : "";
            table.append(row(
                    "`" + syntax(argument) + "`", text(argument.description()).replace("|", "\\|") + required));
        }
        return table.toString();
    }

    private static String syntax(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
        }
        String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
        return argument.arity().min() == 0 ? "[" + label + "]" : label;
    }

    private static String text(String[] paragraphs) {
        return String.join(" ", paragraphs).replace("%n", " ").replaceAll("\\s+", " ");
    }
}
