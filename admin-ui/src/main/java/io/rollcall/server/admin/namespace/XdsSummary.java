package io.rollcall.server.admin.namespace;

import io.rollcall.admin.NamespaceTypes.Xds;
import io.rollcall.server.admin.web.Formats;
import java.util.stream.Collectors;

/** The sentences with which a namespace's page describes its xDS clients. */
public final class XdsSummary {
    private static final int MAX_LISTED = 8;

    private XdsSummary() {}

    public static String of(Xds xds) {
        int more = xds.excludedNodes().size() - MAX_LISTED;
        String excluded = xds.excludedNodes().stream()
                .limit(MAX_LISTED)
                .map(node -> "node " + node.nodeId() + " (" + node.reason() + ")")
                .collect(Collectors.joining(", "));
        return Formats.count(xds.streams(), "xDS stream", "xDS streams") + " open."
                + (excluded.isEmpty()
                        ? ""
                        : " Excluded from xDS: " + excluded
                                + (more > 0 ? " and " + Formats.number(more) + " more." : "."));
    }
}
