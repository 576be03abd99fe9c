package io.rollcall.client.internal.connection;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.rollcall.client.Health;
import io.rollcall.client.LeaderConflict;
import io.rollcall.client.LeaderReport;
import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.NodeList;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.Registration;
import io.rollcall.client.Revision;
import io.rollcall.client.Stats;
import io.rollcall.process.Version;
import io.rollcall.v1.GetLeaderResponse;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.GetStatsResponse;
import io.rollcall.v1.HealthCheckResponse;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.UpdateLeaderResponse;
import io.rollcall.v1.WatchNodesResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Converts the gateway's replies to the values of the API. */
public final class Replies {
    private static final Duration DEFAULT_HEARTBEAT_INTERVAL = Duration.ofSeconds(30);
    private static final Duration DEFAULT_NODE_TIMEOUT = Duration.ofMinutes(5);

    /**
     * This client's version. Most nodes of a cluster run the same version, so their {@code Node} records share this
     * object to save memory.
     */
    private static final Optional<String> OWN_VERSION = Optional.of(Version.current());

    private Replies() {}

    /** Reads the revision from a reply of any type. Every reply type has the same four revision fields. */
    public static Revision revision(Message reply) {
        if (reply instanceof WatchNodesResponse watch) { // The most frequent message avoids the slow lookup by name.
            return new Revision(watch.getRegistryId(), watch.getEpoch(), watch.getRevision(), watch.getBranch());
        }
        Descriptor type = reply.getDescriptorForType();
        return new Revision(
                (String) reply.getField(type.findFieldByName("registry_id")),
                (long) reply.getField(type.findFieldByName("epoch")),
                (long) reply.getField(type.findFieldByName("revision")),
                (long) reply.getField(type.findFieldByName("branch")));
    }

    public static Node node(NodeInfo info) {
        return new Node(
                info.getNodeId(),
                info.getIpAddress(),
                info.getPort(),
                info.getCapabilitiesCount() == 0 ? List.of() : info.getCapabilitiesList(),
                info.getMetadataCount() == 0 ? Map.of() : info.getMetadataMap(),
                nodeStatus(info.getStatus()),
                instant(info.getLastSeen()),
                instant(info.getJoinTimestamp()),
                info.getIncarnation(),
                info.getRevision(),
                info.getEpoch(),
                info.getJoining(),
                info.getUnready(),
                !info.getLeaderIneligible(),
                info.getClientVersion().equals(OWN_VERSION.orElseThrow())
                        ? OWN_VERSION
                        : ifSet(info.getClientVersion()),
                ifSet(info.getRun()));
    }

    /** Converts a string field of the protocol, where an empty string means that the field is not set. */
    public static Optional<String> ifSet(String field) {
        return field.isEmpty() ? Optional.empty() : Optional.of(field);
    }

    private static List<Node> nodes(List<NodeInfo> infos) {
        return infos.stream().map(Replies::node).toList();
    }

    private static NodeStatus nodeStatus(String wireName) {
        return switch (wireName) {
            case "active" -> NodeStatus.ACTIVE;
            case "suspected" -> NodeStatus.SUSPECTED;
            case "failed" -> NodeStatus.FAILED;
            default -> NodeStatus.OTHER;
        };
    }

    public static NodeList nodeList(GetNodesResponse reply) {
        return new NodeList(nodes(reply.getNodesList()), revision(reply), GatewayState.ageOf(reply));
    }

    public static Leadership leadership(GetLeaderResponse reply) {
        return new Leadership(
                reply.hasLeader() ? Optional.of(node(reply.getLeader())) : Optional.empty(),
                reply.getTerm(),
                reply.hasConflict() ? Optional.of(conflict(reply.getConflict())) : Optional.empty(),
                revision(reply),
                GatewayState.ageOf(reply));
    }

    public static LeaderConflict conflict(io.rollcall.v1.LeaderConflict conflict) {
        return new LeaderConflict(
                conflict.getTerm(), conflict.getLeaderId(), conflict.getClaimantId(), conflict.getReportedBy());
    }

    public static LeaderReport leaderReport(UpdateLeaderResponse reply) {
        return new LeaderReport(
                reply.getStatus().equals("updated"),
                reply.hasLeaderNodeId() ? OptionalInt.of(reply.getLeaderNodeId()) : OptionalInt.empty(),
                reply.getTerm(),
                reply.getMessage());
    }

    public static Stats stats(GetStatsResponse reply) {
        return new Stats(
                reply.getTotalNodes(),
                reply.getActiveNodes(),
                reply.getSuspectedNodes(),
                reply.getFailedNodes(),
                reply.hasLeaderNodeId() ? OptionalInt.of(reply.getLeaderNodeId()) : OptionalInt.empty(),
                reply.getTerm(),
                reply.getBootstrapInitiated(),
                reply.getBootstrapPolicy(),
                Duration.ofMillis(Math.round(reply.getUptime() * 1000)),
                revision(reply),
                GatewayState.ageOf(reply));
    }

    public static Health health(HealthCheckResponse reply) {
        return new Health(
                reply.getStatus(), instant(reply.getTimestamp()), reply.getVersion(), GatewayState.ageOf(reply));
    }

    public static Registration registration(long incarnation, RegisterNodeResponse reply) {
        return new Registration(
                reply.getNodeId(),
                incarnation,
                reply.getIsBootstrap(),
                revision(reply),
                reply.getTerm(),
                millisOr(reply.getHeartbeatIntervalMs(), DEFAULT_HEARTBEAT_INTERVAL),
                millisOr(reply.getNodeTimeoutMs(), DEFAULT_NODE_TIMEOUT),
                reply.hasLeader() ? Optional.of(node(reply.getLeader())) : Optional.empty(),
                nodes(reply.getNodesList()));
    }

    /** Returns a copy of the registration with the interval and the timeout that a heartbeat's reply announces. */
    public static Registration withTiming(Registration known, HeartbeatResponse reply) {
        return new Registration(
                known.nodeId(),
                known.incarnation(),
                known.bootstrap(),
                known.revision(),
                known.term(),
                millisOr(reply.getHeartbeatIntervalMs(), known.heartbeatInterval()),
                millisOr(reply.getNodeTimeoutMs(), known.nodeTimeout()),
                known.leader(),
                known.members());
    }

    private static Instant instant(double epochSeconds) {
        return Instant.ofEpochMilli(Math.round(epochSeconds * 1000));
    }

    /**
     * Converts a protocol field in milliseconds to a duration. Returns {@code fallback} if the value is 0, which is the
     * case when a legacy gateway does not send the field.
     */
    private static Duration millisOr(long millis, Duration fallback) {
        return millis > 0 ? Duration.ofMillis(millis) : fallback;
    }
}
