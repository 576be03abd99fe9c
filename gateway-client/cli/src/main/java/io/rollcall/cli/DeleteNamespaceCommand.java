package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Console;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code rollcall namespace delete}. */
@Command(
        name = "delete",
        description = {
            "Deletes a namespace, or the data of one that is no longer configured.",
            DeleteNamespaceCommand.CONSEQUENCES
        },
        footer = {
            "  rollcall namespace delete alpha",
            "  rollcall namespace delete alpha --confirm alpha --reason 'project ended'"
        })
final class DeleteNamespaceCommand extends NamespacedCommand {
    static final String CONSEQUENCES =
            "Its nodes are disconnected, and its keys, data and the roles in it are deleted. This cannot be"
                    + " undone. The audit records are kept.%nOIDC role mappings are part of the gateway's configuration:"
                    + " remove them there, or they apply to the next namespace of this name.";

    @Option(
            names = "--confirm",
            paramLabel = "NAME",
            description = "The namespace's name again. Required unless the command runs on a terminal.")
    private @Nullable String confirmation;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason for the audit log.")
    private String reason = DEFAULT_REASON;

    @Override
    void run(AdminClient api) {
        String path = path();
        if (!namespace.equals(confirmation != null ? confirmation : prompt())) {
            throw new IllegalArgumentException("nothing was deleted: the confirmation is not the name " + namespace);
        }
        JsonNode result = api.send("DELETE", path, Map.of("confirm", namespace, "reason", reason));
        output.print(
                Json.fields(result),
                "namespace " + namespace
                        + (result.path("complete").asBoolean()
                                ? " deleted"
                                : " is still being deleted; 'rollcall namespace list' shows it until that is complete"));
    }

    /** Returns an empty string at the end of the input. */
    @SuppressWarnings("SystemConsoleNull") // If a JDK has a console without a terminal, the input must still match.
    private String prompt() {
        Console terminal = System.console();
        if (terminal == null) {
            throw new IllegalArgumentException("nothing was deleted: confirm the deletion with --confirm " + namespace);
        }
        String typed = terminal.readLine(
                "You are about to delete the namespace %s.%n" + CONSEQUENCES + "%nType its name to confirm: ",
                namespace);
        return typed == null ? "" : typed.strip();
    }
}
