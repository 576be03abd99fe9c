package io.rollcall.cli.namespace;

import io.rollcall.admin.NamespaceTypes.Configuration;
import io.rollcall.admin.NamespaceTypes.DeletionResult;
import io.rollcall.admin.NamespaceTypes.NamespaceDeletion;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.NamespacedCommand;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.text.ActionWarnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code rollcall namespace delete}. */
@Command(
        name = "delete",
        description = {
            "Deletes a namespace, or the data of one that is no longer configured.",
            "Its nodes are disconnected, and its keys, data and the roles in it are deleted. This cannot be undone."
        },
        footer = {
            "  rollcall namespace delete alpha",
            "  rollcall namespace delete alpha --yes --reason 'project ended'"
        })
final class DeleteNamespaceCommand extends NamespacedCommand.Destructive {

    @Option(
            names = "--force",
            description = "Deletes a team's namespace even if it still expects members with disks."
                    + " Without this option, the command names them and fails.")
    private boolean force;

    @Override
    protected void run(AdminClient api) {
        String path = path();
        List<String> consequences = new ArrayList<>(ActionWarnings.OF_DELETING_A_NAMESPACE);
        diskWarning(api).ifPresent(consequences::addFirst);
        confirmation.require(output, "Delete the namespace " + namespace + "?", consequences, namespace);
        Reply<DeletionResult> result =
                api.send("DELETE", path, new NamespaceDeletion(namespace, force, reason), DeletionResult.class);
        output.print(
                result,
                "namespace " + namespace
                        + (result.value().complete()
                                ? " deleted"
                                : " is still being deleted; 'rollcall namespace list' shows it until that is complete"));
    }

    private Optional<String> diskWarning(AdminClient api) {
        try {
            return Optional.ofNullable(
                    api.get(path(), Configuration.class).value().deletionWarning());
        } catch (AdminException e) {
            // A namespace that is damaged or no longer configured cannot be read, but can be deleted.
            if (e.exitCode() == ExitCode.NOT_FOUND || e.reason().equals("service_unavailable")) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
