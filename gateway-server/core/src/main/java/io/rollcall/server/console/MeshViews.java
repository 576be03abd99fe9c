package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleReports.LeftOutNode;
import io.rollcall.adminui.ConsoleReports.MeshNack;
import io.rollcall.adminui.ConsoleReports.MeshReport;
import io.rollcall.server.identity.Caller;
import io.rollcall.server.identity.Caller.NodeCaller;
import io.rollcall.server.identity.Caller.OperatorCaller;
import io.rollcall.server.mesh.MeshStatus;
import io.rollcall.server.mesh.Nack;
import org.jspecify.annotations.Nullable;

/** Converts what is known of mesh clients for the console. */
final class MeshViews {
    private MeshViews() {}

    static MeshReport of(MeshStatus status) {
        return new MeshReport(
                status.streams(),
                status.leftOut().entrySet().stream()
                        .map(node -> new LeftOutNode(node.getKey().value(), node.getValue()))
                        .toList(),
                status.nacks(),
                status.lastNack().map(MeshViews::of));
    }

    private static MeshNack of(Nack nack) {
        return new MeshNack(nack.at(), name(nack.client().caller()), nack.resources(), nack.message());
    }

    private static String name(@Nullable Caller client) {
        if (client instanceof NodeCaller node) {
            return "node " + node.node();
        }
        return client instanceof OperatorCaller operator ? "operator " + operator.name() : "a client";
    }
}
