package io.rollcall.server.admin.view;

import java.time.Duration;
import java.util.List;

/**
 * A namespace with its nodes.
 *
 * @param heartbeatInterval the interval at which nodes are expected to send heartbeats
 * @param nodeTimeout the time without a heartbeat after which a lease expires
 */
public record NamespaceDetail(
        NamespaceSummary summary, List<NodeView> nodes, Duration heartbeatInterval, Duration nodeTimeout) {}
