package io.rollcall.cli.supervisor;

import java.util.List;
import java.util.stream.Collectors;

/** The ids of all nodes that may hold the latest data. Empty if the server needs no {@link Recovery}. */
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

    /** Returns whether a node that has published this list could recover without the given node. */
    static boolean omits(String text, int id) {
        return !text.isEmpty() && !List.of(text.split(",")).contains(Integer.toString(id));
    }
}
