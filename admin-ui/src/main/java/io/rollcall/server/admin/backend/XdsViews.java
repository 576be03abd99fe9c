package io.rollcall.server.admin.backend;

import io.rollcall.server.admin.ConsoleReports.ExcludedNode;
import io.rollcall.server.admin.ConsoleReports.XdsNack;
import io.rollcall.server.admin.ConsoleReports.XdsReport;
import io.rollcall.server.api.xds.XdsStatus;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.Caller.OperatorCaller;
import io.rollcall.server.base.identity.Caller.ReaderCaller;
import io.rollcall.server.store.audit.Nack;
import org.jspecify.annotations.Nullable;

/** Converts the status of xDS clients to the console's view types. */
final class XdsViews {
    private XdsViews() {}

    static XdsReport of(XdsStatus status) {
        return new XdsReport(
                status.streams(),
                status.excludedNodes().entrySet().stream()
                        .map(node -> new ExcludedNode(node.getKey().value(), node.getValue()))
                        .toList(),
                status.nacks(),
                status.lastNack().map(XdsViews::of));
    }

    private static XdsNack of(Nack nack) {
        return new XdsNack(nack.at(), name(nack.client().caller()), nack.resourceType(), nack.message());
    }

    private static String name(@Nullable Caller client) {
        if (client instanceof NodeCaller node) {
            return "node " + node.node();
        }
        if (client instanceof OperatorCaller operator) {
            return "operator " + operator.name();
        }
        return client instanceof ReaderCaller reader ? "reader " + reader.name() : "a client";
    }
}
