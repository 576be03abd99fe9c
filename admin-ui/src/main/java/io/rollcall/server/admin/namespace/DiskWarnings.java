package io.rollcall.server.admin.namespace;

import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Names a namespace's members with disks before a change that concerns them.
 *
 * @param members their IDs, or empty if the namespace's state is unknown
 * @param labels returns the name of a member for people to read
 */
record DiskWarnings(String namespace, Optional<List<Integer>> members, IntFunction<String> labels) {
    private static final int MAX_NAMED_MEMBERS = 20;

    /** Returns a warning if the cluster still expects members with disks, or if its state is unknown. */
    Optional<String> ofDeletion() {
        if (members.isEmpty()) {
            return Optional.of(namespace + " may still expect members with disks, because its state is unknown.");
        }
        return names().map(names -> namespace + " still expects members with disks: " + names
                + ". They keep their data, but lose their credentials and the record of their cluster.");
    }

    Optional<String> ofWhenEmpty() {
        return names().map(names -> namespace + " has members with disks: " + names
                + ". The policy when-empty does not apply to their cluster, which only a reset can replace.");
    }

    private Optional<String> names() {
        return members.filter(ids -> !ids.isEmpty())
                .map(ids ->
                        ids.stream().limit(MAX_NAMED_MEMBERS).map(labels::apply).collect(Collectors.joining(", "))
                                + (ids.size() > MAX_NAMED_MEMBERS ? " and others" : ""));
    }
}
