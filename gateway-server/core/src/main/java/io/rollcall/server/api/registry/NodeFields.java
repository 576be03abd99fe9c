package io.rollcall.server.api.registry;

import com.google.common.hash.Hashing;
import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import io.rollcall.protocol.FieldRules;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.EpochWait;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeProcess;
import io.rollcall.server.registry.NodeQuery;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.text.Printable;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Validates request fields before they are used. An invalid field is refused with {@link Refusal#BAD_FIELD} and a
 * message that names the field and the expected value. Messages never quote strings from the request, which may be
 * malicious.
 */
final class NodeFields {
    static final int MAX_REASON_LENGTH = 512;
    static final int MAX_PAGE_SIZE = 10_000;
    private static final int MAX_FAILURE_LENGTH = 1_024;
    private static final int MAX_SCOPE_LENGTH = 256;
    private static final FieldRules RULES = new FieldRules(NodeFields::invalid);
    private static final int MAX_PORT = 65535;
    private static final Pattern VERSION = Pattern.compile("[A-Za-z0-9.+_-]*");

    private NodeFields() {}

    static NodeId nodeId(String field, int value) {
        if (value < 0) {
            throw invalid(field + ": " + value + " (expected: " + NodeId.RANGE + ")");
        }
        return NodeId.of(value);
    }

    /**
     * Validates the details with which a node registers.
     *
     * @param ipAddress the node's IP address or host name. The value is converted to canonical form without brackets,
     *     because other nodes connect to this address and compare it with other addresses
     */
    static NodeDetails details(
            String ipAddress, int port, List<String> capabilities, Map<String, String> metadata, String version) {
        String host = host(ipAddress);
        if (port < 1 || port > MAX_PORT) {
            throw invalid("port: " + port + " (expected: 1 to " + MAX_PORT + ")");
        }
        RULES.checkDetails(capabilities, metadata);
        RULES.atMost("client_version", version.length(), NodeDetails.MAX_VERSION_LENGTH, "characters");
        if (!VERSION.matcher(version).matches()) {
            throw invalid("client_version: invalid character (expected: ASCII letters, digits or any of .+-_)");
        }
        return new NodeDetails(
                host, port, capabilities, metadata, version.isEmpty() ? null : version, null, null, null);
    }

    /**
     * Validates the run name with which a node registers, and returns it. Returns null if the name is empty, which
     * means that the node names no run (B10).
     */
    static @Nullable String run(String name, boolean hasDisk, boolean usesReadyStep) {
        if (name.isEmpty()) {
            return null;
        }
        RULES.checkRun(name);
        if (hasDisk) {
            throw invalid("run: not allowed with has_disk, because no further run could start without a reset;"
                    + " omit either the run or the epoch file");
        }
        if (!usesReadyStep) {
            throw invalid("run: only a node that uses the ready step can name a run; call join instead of register");
        }
        return name;
    }

    private static String host(String ipAddress) {
        try {
            return Host.connectable(ipAddress);
        } catch (BadAddressException e) {
            throw invalid("ip_address: invalid address (expected: " + e.expected() + ")");
        }
    }

    /** Validates the filters of a GetNodes request and converts them to a query. */
    static NodeQuery query(List<String> statusNames, List<String> capabilities, int exceptId) {
        Set<NodeStatus> statuses = EnumSet.noneOf(NodeStatus.class);
        for (String statusName : statusNames) {
            statuses.add(NodeStatus.fromWireName(statusName)
                    .orElseThrow(() ->
                            invalid("statuses: unknown status (expected: any of " + NodeStatus.wireNames() + ")")));
        }
        RULES.atMost("capabilities", capabilities.size(), FieldRules.MAX_CAPABILITIES, "entries");
        return new NodeQuery(statuses, new HashSet<>(capabilities), exceptId);
    }

    /**
     * Validates and returns a page size. A size of 0 requests all nodes in one page and is converted to
     * {@link Integer#MAX_VALUE}.
     */
    static int pageSize(int size) {
        if (size < 0 || size > MAX_PAGE_SIZE) {
            throw invalid("page_size: " + size + " (expected: 1 to " + MAX_PAGE_SIZE + ", or 0 for all nodes)");
        }
        return size == 0 ? Integer.MAX_VALUE : size;
    }

    /** Validates the reason that an operator gives for resetting a namespace's bootstrap state. */
    static String reason(String text) {
        RULES.checkText("reason", text, 1, MAX_REASON_LENGTH);
        return text;
    }

    static NodeRole role(
            boolean isJoining, boolean isUnready, boolean isIneligible, long incarnation, long memberOfEpoch) {
        if (isJoining && incarnation == 0) {
            throw invalid("incarnation: not set (expected: a nonzero number, because the node registers as joining)");
        }
        if (isUnready && (isJoining || memberOfEpoch == 0)) {
            throw invalid("unready: only a member can set this field (expected: member_of_epoch, without joining)");
        }
        NodeRole role = NodeRole.of(isJoining, !isIneligible);
        return isUnready ? role.asUnready() : role;
    }

    static NodeProcess process(String scope, int pid, long startTime) {
        RULES.checkText("process.scope", scope, 1, MAX_SCOPE_LENGTH);
        atLeast("process.pid", pid, 1);
        long scopeHash =
                Hashing.sha256().hashString(scope, StandardCharsets.UTF_8).asLong();
        return new NodeProcess(scopeHash, pid, startTime);
    }

    /** Validates a node's description of its failure, and returns the part that the gateway keeps. */
    static String failure(String text) {
        RULES.checkText("failure", text, 0, MAX_FAILURE_LENGTH);
        return Printable.line(text, Printable.MAX_MESSAGE_LENGTH);
    }

    static RemoveNode.Kind removal(String failure, boolean retires, boolean isOperator) {
        if (failure.isEmpty() && !retires) {
            return isOperator ? RemoveNode.Kind.EVICTION : RemoveNode.Kind.STOP;
        } else if (isOperator || (retires && !failure.isEmpty())) {
            throw invalid(
                    "failure, retire: not allowed (expected: at most one of them, and only from the node itself)");
        }
        return retires ? RemoveNode.Kind.RETIREMENT : RemoveNode.Kind.FAILURE;
    }

    static long atLeast(String field, long value, long min) {
        if (value < min) {
            throw invalid(field + ": " + value + " (expected: " + min + " or more)");
        }
        return value;
    }

    private static RefusedException invalid(String message) {
        return Refusal.BAD_FIELD.because(message);
    }

    static Set<NodeId> refusing(List<Integer> ids) {
        requireProbed("refusing_node_ids", ids.size());
        return ids.stream().map(id -> nodeId("refusing_node_ids", id)).collect(Collectors.toSet());
    }

    static void requireProbed(String field, int count) {
        if (count > EpochWait.MAX_PROBED) {
            throw Refusal.BAD_FIELD.because(
                    field + ": " + count + " entries (expected: at most " + EpochWait.MAX_PROBED + ")");
        }
    }
}
