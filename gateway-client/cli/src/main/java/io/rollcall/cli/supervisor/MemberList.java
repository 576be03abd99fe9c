package io.rollcall.cli.supervisor;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The node IDs in {@code --members}. Only these nodes become peers and receive the cluster's CA, and a {@link Recovery}
 * waits for all of them. An empty list admits every node, so it is allowed only in an adopted cluster (one that was
 * formed without Rollcall), which has no CA key to protect.
 */
record MemberList(List<Integer> ids) {
    MemberList {
        ids = ids.stream().distinct().sorted().toList();
    }

    List<Integer> without(int id) {
        return ids.stream().filter(other -> other != id).toList();
    }

    boolean admits(int id) {
        return ids.isEmpty() || ids.contains(id);
    }

    String text() {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Returns whether a member list, in the form that {@link #text} publishes, excludes the given node. */
    static boolean omits(String text, int id) {
        return !text.isEmpty() && !List.of(text.split(",")).contains(Integer.toString(id));
    }
}
