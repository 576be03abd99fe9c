package io.rollcall.server.admin.view;

import io.rollcall.admin.NamespaceTypes.ExcludedNode;
import io.rollcall.admin.NamespaceTypes.Xds;
import io.rollcall.admin.NamespaceTypes.XdsNack;
import io.rollcall.server.api.xds.XdsStatus;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.Caller.OperatorCaller;
import io.rollcall.server.base.identity.Caller.ReaderCaller;
import io.rollcall.server.store.audit.Nack;
import org.jspecify.annotations.Nullable;

/** Describes a namespace's xDS clients for the pages and the API. */
public final class XdsReport {
    private XdsReport() {}

    public static Xds of(XdsStatus status) {
        return new Xds(
                status.streams(),
                status.excludedNodes().entrySet().stream()
                        .map(node -> new ExcludedNode(node.getKey().value(), node.getValue()))
                        .toList(),
                status.nacks(),
                status.lastNack().map(XdsReport::of).orElse(null));
    }

    private static XdsNack of(Nack nack) {
        return new XdsNack(nack.at(), name(nack.client().caller()), nack.resourceType(), nack.message());
    }

    private static String name(@Nullable Caller client) {
        return switch (client) {
            case NodeCaller(var _, var node) -> "node " + node;
            case OperatorCaller(var _, var name) -> "operator " + name;
            case ReaderCaller(var _, var name) -> "reader " + name;
            case null -> "a client";
        };
    }
}
