package io.rollcall.server.auth.access;

import io.rollcall.server.auth.identity.Caller;
import io.rollcall.server.auth.identity.Caller.NodeCaller;
import io.rollcall.server.error.Refusal;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.v1.Permission;

/**
 * Checks whether a caller has the permission that a method requires. When a call starts, this class checks that the
 * method is open to the kind of caller (node or operator). If a request message specifies a target node, this class
 * also checks that the caller may act on that node. The target node is always in the caller's own namespace, because
 * requests cannot specify a namespace.
 */
final class Access {
    private Access() {}

    /**
     * Checks that this kind of caller (node or operator) may call the method.
     *
     * @param method the method name without the service name
     * @throws io.rollcall.server.error.RefusedException NOT_PERMITTED if the caller may not call the method
     */
    static void requireMayCall(Permission permission, Caller caller, String method) {
        boolean isNode = caller instanceof NodeCaller;
        if (!permits(permission, isNode)) {
            throw Refusal.NOT_PERMITTED.because(method + ": not permitted for " + caller + " (only "
                    + (isNode ? "an operator" : "a node") + " may call this method)");
        }
    }

    private static boolean permits(Permission permission, boolean isNode) {
        return switch (permission) {
            case CERTIFICATE_HOLDER, ANY_IDENTITY, NODE_ITSELF_OR_OPERATOR -> true;
            case NODE_ITSELF, ANY_NODE -> isNode;
            case OPERATOR -> !isNode;
            case PERMISSION_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    /**
     * Checks that the caller may act on the given node. A node may act only on itself. An operator may act on any node
     * if the method permits operators.
     *
     * @param field the name of the request field that holds the node id
     * @throws io.rollcall.server.error.RefusedException BAD_FIELD if the node id is out of range, or NOT_PERMITTED if
     *     the caller may not act on the node
     */
    static void requireMayActOn(Permission permission, Caller caller, String field, int node) {
        if (node < 1) {
            throw Refusal.BAD_FIELD.because(field + ": " + node + " (expected: " + NodeId.RANGE + ")");
        }
        if (caller instanceof NodeCaller self) {
            if (self.node().value() != node) {
                throw Refusal.NOT_PERMITTED.because(field + ": " + node + " (expected: " + self.node()
                        + ", the node id in your client certificate)");
            }
        } else if (permission != Permission.NODE_ITSELF_OR_OPERATOR) {
            throw Refusal.NOT_PERMITTED.because(
                    field + ": " + node + " (only the node itself may make this request, not an operator)");
        }
    }
}
