package io.rollcall.server.admin.viewer;

import io.rollcall.server.admin.ConsoleActions.ActionRefusedException;
import io.rollcall.server.admin.ConsoleActions.Actor;
import io.rollcall.server.admin.ConsoleBackend;
import io.rollcall.server.admin.ConsoleDeletion;
import java.io.IOException;
import java.util.List;

/** Wraps {@link ConsoleDeletion} so that only administrators of all namespaces can delete one. */
record PermittedDeletion(ConsoleDeletion gateway, RoleBindings access) implements ConsoleDeletion {

    /** A user who has a role under one of these names may be the name's next user, so only the global role counts. */
    @Override
    public List<UnservedNamespace> unserved() {
        return access.canViewAll() ? gateway.unserved() : List.of();
    }

    @Override
    public boolean delete(Actor actor, String namespace) throws IOException, ActionRefusedException {
        PermittedActions.require(access, Role.ADMINISTRATOR, ConsoleBackend.GATEWAY);
        return gateway.delete(actor, namespace);
    }
}
