package io.rollcall.server.admin.backend;

import io.rollcall.server.access.token.IgnoredKeys.Cause;
import io.rollcall.server.admin.ConsoleActions.ActionRefusedException;
import io.rollcall.server.admin.ConsoleActions.Actor;
import io.rollcall.server.admin.ConsoleDeletion;
import io.rollcall.server.tenant.deletion.NamespaceDeleter;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import java.io.IOException;
import java.util.List;

/** Gives the console and its API access to the deletion of namespaces. Thread-safe. */
public record DeletionConsole(NamespaceDeleter deleter) implements ConsoleDeletion {

    @Override
    public List<UnservedNamespace> unserved() {
        return deleter.unserved().stream()
                .map(found -> new UnservedNamespace(
                        found.name().value(), Cause.valueOf(found.cause().name()), found.nodes()))
                .toList();
    }

    @Override
    public boolean delete(Actor actor, String namespace) throws IOException, ActionRefusedException {
        try {
            return deleter.delete(EnrollmentConsole.administrator(actor), EnrollmentConsole.parse(namespace));
        } catch (ChangeRefusedException e) {
            throw EnrollmentConsole.refused(e);
        }
    }
}
