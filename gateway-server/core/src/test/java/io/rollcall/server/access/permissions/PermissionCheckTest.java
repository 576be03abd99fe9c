package io.rollcall.server.access.permissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.Caller.OperatorCaller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.v1.Permission;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests every kind of caller against every permission. */
class PermissionCheckTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final Caller NODE_3 = new NodeCaller(ALPHA, NodeId.of(3));
    private static final Caller OPERATOR = new OperatorCaller(ALPHA, "admin");
    private static final Caller READER = new Caller.ReaderCaller(ALPHA, "prometheus");

    private static String outcome(Runnable check) {
        try {
            check.run();
            return "passes";
        } catch (RefusedException refused) {
            return refused.refusal() + " " + refused.getMessage();
        }
    }

    @ParameterizedTest
    @EnumSource(Permission.class)
    void aMethod_permitsOnlyTheDeclaredKindOfCaller(Permission permission) {
        String reason = switch (permission) {
            case PERMISSION_OPERATOR -> " (only an operator may call this method)";
            case PERMISSION_NODE_ITSELF_OR_OPERATOR -> " (only a node or an operator may call this method)";
            case PERMISSION_NODE_ITSELF, PERMISSION_ANY_NODE -> " (only a node may call this method)";
            default -> " (no caller may call this method)";
        };
        String forNode = "NOT_PERMITTED M: not permitted for alpha/node/3" + reason;
        String forOperator = "NOT_PERMITTED M: not permitted for alpha/operator/admin" + reason;
        String forReader = "NOT_PERMITTED M: not permitted for alpha/reader/prometheus" + reason;
        boolean reader = permission == Permission.PERMISSION_ANY_IDENTITY
                || permission == Permission.PERMISSION_CERTIFICATE_HOLDER;
        boolean node = switch (permission) {
            case PERMISSION_OPERATOR, PERMISSION_UNSPECIFIED, UNRECOGNIZED -> false;
            default -> true;
        };
        boolean operator = switch (permission) {
            case PERMISSION_NODE_ITSELF, PERMISSION_ANY_NODE, PERMISSION_UNSPECIFIED, UNRECOGNIZED -> false;
            default -> true;
        };
        assertThat(outcome(() -> PermissionCheck.requireMayCall(permission, NODE_3, "M")))
                .isEqualTo(node ? "passes" : forNode);
        assertThat(outcome(() -> PermissionCheck.requireMayCall(permission, OPERATOR, "M")))
                .isEqualTo(operator ? "passes" : forOperator);
        assertThat(outcome(() -> PermissionCheck.requireMayCall(permission, READER, "M")))
                .isEqualTo(reader ? "passes" : forReader);
    }

    @ParameterizedTest
    @CsvSource({
        "PERMISSION_NODE_ITSELF, 3, passes",
        "PERMISSION_NODE_ITSELF, 7, 'NOT_PERMITTED node_id: 7 (expected: 3, the node id in your client certificate)'",
        "PERMISSION_NODE_ITSELF, 0, 'NOT_PERMITTED node_id: 0 (expected: 3, the node id in your client certificate)'",
        "PERMISSION_NODE_ITSELF, -3, BAD_FIELD node_id: -3 (expected: 0 to 2147483647)",
        "PERMISSION_NODE_ITSELF_OR_OPERATOR, 3, passes",
        "PERMISSION_NODE_ITSELF_OR_OPERATOR, 7, 'NOT_PERMITTED node_id: 7 (expected: 3, the node id in your client certificate)'",
        "PERMISSION_NODE_ITSELF_OR_OPERATOR, -1, BAD_FIELD node_id: -1 (expected: 0 to 2147483647)"
    })
    void aNode_mayActOnlyOnItself(Permission permission, int targetNode, String outcome) {
        assertThat(outcome(() -> PermissionCheck.requireMayActOn(permission, NODE_3, "node_id", targetNode)))
                .isEqualTo(outcome);
    }

    @ParameterizedTest
    @CsvSource({
        "PERMISSION_NODE_ITSELF_OR_OPERATOR, 3, passes",
        "PERMISSION_NODE_ITSELF_OR_OPERATOR, 0, passes",
        "PERMISSION_NODE_ITSELF_OR_OPERATOR, 2147483647, passes",
        "PERMISSION_NODE_ITSELF_OR_OPERATOR, -1, BAD_FIELD node_id: -1 (expected: 0 to 2147483647)",
        "PERMISSION_NODE_ITSELF, 3, 'NOT_PERMITTED node_id: 3 (only the node itself may make this request, not an operator)'"
    })
    void anOperator_mayActOnAnyNode_ifTheMethodPermitsOperators(Permission permission, int targetNode, String outcome) {
        assertThat(outcome(() -> PermissionCheck.requireMayActOn(permission, OPERATOR, "node_id", targetNode)))
                .isEqualTo(outcome);
    }
}
