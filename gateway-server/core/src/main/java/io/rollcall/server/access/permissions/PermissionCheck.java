package io.rollcall.server.access.permissions;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.Caller.OperatorCaller;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.v1.Permission;

/**
 * Checks whether a caller has the permission that a method requires. When a call starts, this class checks that the
 * method is open to the kind of caller (node, operator or reader). If a request message specifies a target node, this
 * class also checks that the caller may act on that node. The target node is always in the caller's own namespace,
 * because requests cannot specify a namespace.
 */
final class PermissionCheck {
    private PermissionCheck() {}

    /**
     * Checks that this kind of caller (node, operator or reader) may call the method.
     *
     * @param method the method name without the service name
     * @throws io.rollcall.server.base.error.RefusedException NOT_PERMITTED if the caller may not call the method
     */
    static void requireMayCall(Permission permission, Caller caller, String method) {
        if (!permits(permission, caller)) {
            throw Refusal.NOT_PERMITTED.because(method + ": not permitted for " + caller + " ("
                    + permittedCallers(permission) + " may call this method)");
        }
    }

    private static boolean permits(Permission permission, Caller caller) {
        return switch (permission) {
            case PERMISSION_CERTIFICATE_HOLDER, PERMISSION_ANY_IDENTITY -> true;
            case PERMISSION_NODE_ITSELF_OR_OPERATOR -> caller instanceof NodeCaller || caller instanceof OperatorCaller;
            case PERMISSION_NODE_ITSELF, PERMISSION_ANY_NODE -> caller instanceof NodeCaller;
            case PERMISSION_OPERATOR -> caller instanceof OperatorCaller;
            case PERMISSION_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    private static String permittedCallers(Permission permission) {
        return switch (permission) {
            case PERMISSION_OPERATOR -> "only an operator";
            case PERMISSION_NODE_ITSELF_OR_OPERATOR -> "only a node or an operator";
            case PERMISSION_NODE_ITSELF, PERMISSION_ANY_NODE -> "only a node";
            default -> "no caller";
        };
    }

    /**
     * Checks that the caller may act on the given node. A node may act only on itself. An operator may act on any node
     * if the method permits operators.
     *
     * @param field the name of the request field that holds the node id
     * @throws io.rollcall.server.base.error.RefusedException BAD_FIELD if the node ID is out of range, or NOT_PERMITTED
     *     if the caller may not act on the node
     */
    static void requireMayActOn(Permission permission, Caller caller, String field, int node) {
        if (node < 0) {
            throw Refusal.BAD_FIELD.because(field + ": " + node + " (expected: " + NodeId.RANGE + ")");
        }
        if (caller instanceof NodeCaller self) {
            if (self.node().value() != node) {
                throw Refusal.NOT_PERMITTED.because(field + ": " + node + " (expected: " + self.node()
                        + ", the node id in your client certificate)");
            }
        } else if (permission != Permission.PERMISSION_NODE_ITSELF_OR_OPERATOR) {
            throw Refusal.NOT_PERMITTED.because(
                    field + ": " + node + " (only the node itself may make this request, not an operator)");
        }
    }
}
