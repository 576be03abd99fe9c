package io.rollcall.adminui.viewer;

import io.rollcall.adminui.ConsoleActions.ActionRefusedException;
import io.rollcall.adminui.ConsoleActions.Actor;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleDeletion;
import java.io.IOException;
import java.util.List;

/** Wraps {@link ConsoleDeletion} so that only administrators of all namespaces can delete one. */
record PermittedDeletion(ConsoleDeletion gateway, Access access) implements ConsoleDeletion {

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
