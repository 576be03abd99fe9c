package io.rollcall.server.admin.viewer;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A console role. Each role includes the permissions of the roles declared before it. */
public enum Role {
    /** Can view everything in the namespaces in which the role is granted, but cannot change anything. */
    VIEWER,
    /** Has the permissions of a viewer, and can also evict nodes, clear the leader, and mute or reset the cluster. */
    OPERATOR,
    /**
     * Has the permissions of an operator, and can also issue and revoke the namespace's credentials. An administrator
     * of all namespaces can additionally manage namespaces, quotas, absent gateways, accounts and API tokens.
     */
    ADMINISTRATOR;

    /** Returns the name used in pages and forms, such as {@code viewer}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<Role> withLabel(String label) {
        return Arrays.stream(values())
                .filter(role -> role.label().equals(label))
                .findFirst();
    }
}
