import io.rollcall.server.base.config.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Prints the help texts of both programs as Markdown, which the site appends to {@code docs/reference/commands.md}. The
 * site's build runs this file from source, so the class is not shipped.
 */
final class CommandReference {
    private static final String NODE_PORT_MIXIN = "gateway";

    private CommandReference() {}

    public static void main() {
        CommandLine client = io.rollcall.cli.Main.commandLine();
        CommandSpec status = client.getSubcommands().get("status").getCommandSpec();
        List<ArgSpec> common = Stream.of("--admin", "--json", "--timeout")
                .<ArgSpec>map(status::findOption)
                .toList();

        IO.println("\n## Common options\n\n" + table(common));
        IO.println("These options apply when a command calls the [node port](#credentials):\n");
        IO.println(table(status.mixins().get(NODE_PORT_MIXIN).args()));
        for (CommandLine program : List.of(client, io.rollcall.server.app.command.Main.commandLine())) {
            IO.println("## " + program.getCommandName() + "\n" + sections(program));
        }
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
                + (shared.isEmpty() ? "" : "Common options: " + String.join(", ", shared) + ".\n\n")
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
            return Optional.of("those of the [node port](#common-options)");
        }
        boolean isSharedTimeout = name.equals("--timeout") && command.mixins().containsKey("timeout");
        return isSharedTimeout || List.of("--admin", "--json").contains(name)
                ? Optional.of("`" + name + "`")
                : Optional.empty();
    }

    private static String table(List<ArgSpec> arguments) {
        StringBuilder table = new StringBuilder("| Argument | Description |\n|---|---|\n");
        for (ArgSpec argument : arguments) {
            String required =
                    argument.isOption() && argument.required() && argument.group() == null ? " Required." : "";
            String description = text(argument.description()).replace("|", "\\|") + required;
            table.append("| `" + syntax(argument) + "` | " + description + " |\n");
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
