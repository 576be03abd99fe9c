package io.rollcall.server.admin;

import io.rollcall.server.admin.ConsoleActions.ActionRefusedException;
import io.rollcall.server.admin.ConsoleActions.Actor;
import java.io.IOException;
import java.util.List;

/** The part of {@link ConsoleBackend} that deletes namespaces. */
public interface ConsoleDeletion {

    /** Returns the namespaces that have data but are not served, ordered by name. Never blocks. */
    List<UnservedNamespace> unserved();

    /**
     * Deletes a managed namespace, or the data of a namespace that no gateway's configuration file defines. Requires an
     * administrator of all namespaces. Blocks for up to ten seconds.
     *
     * @return false if the deletion has started, and continues in the background
     * @throws ActionRefusedException if a configuration file defines the namespace, or there is nothing to delete
     */
    boolean delete(Actor actor, String namespace) throws IOException, ActionRefusedException;

    /** @param nodes the number of stored nodes, or 0 if they cannot be read */
    record UnservedNamespace(String name, Cause cause, int nodes) {}

    /** The reason why a namespace is not served. The JSON API uses the constant's name in lower case. */
    enum Cause {
        /** The namespace was removed from the configuration files of all running gateways. */
        UNCONFIGURED,
        DAMAGED,
        DELETING
    }
}
