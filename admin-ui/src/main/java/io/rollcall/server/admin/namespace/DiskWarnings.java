package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Names a namespace's members with disks before a change that concerns them. Never blocks. */
record DiskWarnings(AdminFacade gateway, String namespace) {
    private static final int MAX_NAMED_MEMBERS = 20;

    /** Returns a warning if the cluster still expects members with disks, or if its state is unknown. */
    Optional<String> ofDeletion() {
        if (members().isEmpty()) {
            return Optional.of(namespace + " may still expect members with disks, because its state is unknown.");
        }
        return names().map(names -> namespace + " still expects members with disks: " + names
                + ". They keep their data, but lose their credentials and the record of their cluster.");
    }

    Optional<String> ofWhenEmpty() {
        return names().map(names -> namespace + " has members with disks: " + names
                + ". The policy when-empty does not apply to their cluster, which only a reset can replace.");
    }

    private Optional<List<Integer>> members() {
        return gateway.access().canView(namespace)
                ? gateway.backend().deleter().membersWithDisks(new NamespaceName(namespace))
                : Optional.of(List.of());
    }

    private Optional<String> names() {
        return members()
                .filter(members -> !members.isEmpty())
                .map(members -> members.stream()
                                .limit(MAX_NAMED_MEMBERS)
                                .map(id -> label(IdentityName.node(id)))
                                .collect(Collectors.joining(", "))
                        + (members.size() > MAX_NAMED_MEMBERS ? " and others" : ""));
    }

    private String label(IdentityName node) {
        return node
                + gateway.backend()
                        .tenants()
                        .state()
                        .identity(namespace, node)
                        .map(EnrolledIdentity::machineName)
                        .map(machine -> " (" + machine + ")")
                        .orElse("");
    }
}
