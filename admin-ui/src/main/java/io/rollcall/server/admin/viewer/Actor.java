package io.rollcall.server.admin.viewer;

import io.rollcall.peer.AdministratorAction;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import java.util.List;

/**
 * The console user or API client that requests a change.
 *
 * @param administrator the caller, with the conditions that make its writes fail if its account or API token is changed
 *     or removed while the request is in progress
 * @param address the IP address of the user's browser or program
 */
public record Actor(Administrator administrator, String address) {
    public Actor(String user, String address, List<Change> conditions) {
        this(new Administrator(user, conditions), address);
    }

    public String user() {
        return administrator.name();
    }

    public List<Change> conditions() {
        return administrator.conditions();
    }

    /** Checks that the roles allow operating a namespace, and starts to describe an action on its registry. */
    public AdministratorAction.Builder asOperatorOf(String namespace, RoleBindings access)
            throws ChangeRefusedException {
        access.require(Role.OPERATOR, namespace);
        return AdministratorAction.newBuilder()
                .setNamespace(namespace)
                .setUser(user())
                .setAddress(address);
    }
}
