package io.rollcall.server.admin.viewer;

import io.rollcall.peer.AdministratorAction;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The console user or API client that requests a change.
 *
 * @param user the user's name
 * @param address the IP address of the user's browser or program
 * @param conditions the preconditions that are attached to every write to the {@link RecordStore} on this user's
 *     behalf. They make the write fail if the user's account or API token is changed or removed while the request is in
 *     progress.
 * @param tokenCreator see {@link Administrator#tokenCreator}
 * @param displayName see {@link Administrator#displayName}
 */
public record Actor(
        String user,
        String address,
        List<Change> conditions,
        @Nullable String tokenCreator,
        @Nullable String displayName) {
    public Actor(String user, String address, List<Change> conditions) {
        this(user, address, conditions, null, null);
    }

    /** Checks that the roles allow operating a namespace, and starts to describe an action on its registry. */
    public AdministratorAction.Builder asOperatorOf(String namespace, RoleBindings access)
            throws ChangeRefusedException {
        access.require(Role.OPERATOR, namespace);
        return AdministratorAction.newBuilder()
                .setNamespace(namespace)
                .setUser(user)
                .setAddress(address);
    }

    public Administrator administrator() {
        return new Administrator(user, conditions, tokenCreator, displayName);
    }
}
