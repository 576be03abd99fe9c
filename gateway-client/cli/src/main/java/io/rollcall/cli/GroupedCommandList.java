package io.rollcall.cli;

import java.util.Map;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;

/** Renders the list of commands in {@code rollcall --help}, with a heading for each group. */
final class GroupedCommandList implements IHelpSectionRenderer {

    /**
     * The headings of the groups. The key is the name of the group's first command, above which the heading appears.
     */
    private static final Map<String, String> HEADINGS = Map.of(
            "enroll", "Run a node:",
            "status", "Inspect and operate a cluster (name its NAMESPACE, or pass --credentials):",
            "namespace", "Administer the gateway, with admin.json:",
            "help", "Get help, and set up the shell:");

    @Override
    public String render(Help help) {
        StringBuilder text = new StringBuilder();
        // Insert the headings into picocli's single table, so that all groups have the same column widths. Each row
        // starts with two spaces and the command's name.
        help.commandList().lines().forEach(line -> {
            String heading = HEADINGS.get(line.replaceFirst("^  (?:\\e\\[\\d+m)?([a-z-]+).*", "$1"));
            if (heading != null) {
                text.append(System.lineSeparator()).append(heading).append(System.lineSeparator());
            }
            text.append(line).append(System.lineSeparator());
        });
        return text.toString();
    }
}
