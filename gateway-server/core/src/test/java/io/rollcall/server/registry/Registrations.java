package io.rollcall.server.registry;

import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Test helpers that create registry commands and submit them to a running registry. */
public final class Registrations {
    /** Settings in which the quotas on nodes, node ids and metadata are effectively unlimited. */
    public static final NodeQuotas UNBOUNDED = new NodeQuotas(Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);

    public static final RegisterNode.Settings SETTINGS =
            new RegisterNode.Settings(UNBOUNDED, BootstrapPolicy.ONCE, TestSettings.TIMING);

    private Registrations() {}

    /** Returns a command that registers a member without a disk. */
    public static RegisterNode command(int node, long incarnation, NodeDetails details) {
        RegisterNode.Intent intent = new RegisterNode.Intent(incarnation, 0, NodeRole.MEMBER, false, false);
        return new RegisterNode(NodeId.of(node), details, intent, SETTINGS, Instant.EPOCH);
    }

    /** Registers a node and waits for the reply. Returns whether the node was chosen to bootstrap the cluster. */
    public static boolean register(NamespaceRegistry namespace, int node, long incarnation) {
        return register(namespace, node, incarnation, Map.of());
    }

    /** Registers a node with metadata and waits for the reply. */
    public static boolean register(
            NamespaceRegistry namespace, int node, long incarnation, Map<String, String> metadata) {
        NodeDetails details = new NodeDetails("10.0.0." + node, 5000, List.of(), metadata);
        return namespace.submit(command(node, incarnation, details)).join().isBootstrapNode();
    }

    /** Returns a command that registers a node. */
    public static Command<?> command(int node, long incarnation) {
        return command(node, incarnation, TestSettings.TIMING);
    }

    public static Command<?> command(int node, long incarnation, LeaseTiming timing) {
        NodeDetails details = new NodeDetails("10.0.0." + node, 5000, List.of(), Map.of());
        return new RegisterNode(
                NodeId.of(node),
                details,
                new RegisterNode.Intent(incarnation, 0, NodeRole.MEMBER, false, false),
                new RegisterNode.Settings(UNBOUNDED, BootstrapPolicy.ONCE, timing),
                Instant.EPOCH);
    }

    /** Returns a command in which a node reports itself as leader for a term. */
    public static Command<?> report(int node, long incarnation, long term) {
        return new ReportLeader(NodeId.of(node), incarnation, NodeId.of(node), term, Instant.EPOCH, false);
    }

    /** Returns a command in which a node removes itself. */
    public static Command<?> removal(int node, long incarnation) {
        return new RemoveNode(NodeId.of(node), incarnation, RemoveNode.Kind.STOP, "", Instant.EPOCH);
    }

    /** Registers a node on behalf of the given caller and waits for the reply. */
    public static boolean register(NamespaceRegistry namespace, CallIdentity identity, int node, long incarnation) {
        NodeDetails details = new NodeDetails("10.0.0." + node, 5000, List.of(), Map.of());
        return namespace
                .submit(identity, command(node, incarnation, details))
                .join()
                .isBootstrapNode();
    }

    /**
     * Like {@link #register(NamespaceRegistry, CallIdentity, int, long)}, but submits the command as if the node had
     * exceeded its write rate limit.
     */
    public static boolean registerRateLimited(
            NamespaceRegistry namespace, CallIdentity identity, int node, long incarnation) {
        NodeDetails details = new NodeDetails("10.0.0." + node, 5000, List.of(), Map.of());
        return namespace
                .submit(
                        identity,
                        new RateLimitedCommand<>(
                                command(node, incarnation, details),
                                Refusal.RATE_EXCEEDED.because("write rate exceeded"),
                                RegisterNode.Registration::isIncarnationOnly))
                .join()
                .isBootstrapNode();
    }

    /** Removes a node as an operator and waits for the reply. Returns whether the node existed. */
    public static boolean remove(NamespaceRegistry namespace, int node) {
        return namespace
                .submit(new RemoveNode(NodeId.of(node), 0, RemoveNode.Kind.EVICTION, "", Instant.EPOCH))
                .join()
                .found();
    }

    /**
     * Submits a report in which a node names itself as leader for a term, and waits for the reply. Returns whether the
     * report was accepted.
     */
    public static boolean report(NamespaceRegistry namespace, int node, long incarnation, long term) {
        return namespace
                .submit(new ReportLeader(NodeId.of(node), incarnation, NodeId.of(node), term, Instant.EPOCH, false))
                .join()
                .accepted();
    }
}
