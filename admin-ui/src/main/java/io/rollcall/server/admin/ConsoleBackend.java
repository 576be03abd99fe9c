package io.rollcall.server.admin;

import io.rollcall.server.admin.view.NodeReadiness;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The console's interface to the gateway, implemented over the gateway's in-memory state.
 *
 * <p>All methods are thread-safe, return immediately and never wait for a write in progress. Each result is a
 * consistent snapshot. For example, the nodes, counts and leader in a {@link NamespaceDetail} all come from the same
 * revision.
 */
public interface ConsoleBackend extends StateFreshness {

    /** A reserved name that is used in place of a namespace name to refer to the gateway itself. */
    String GATEWAY = "gateway";

    /** Returns the state of the gateway itself, as opposed to that of a namespace. */
    GatewayView gateway();

    /** Returns all namespaces, ordered by name. */
    List<NamespaceSummary> namespaces();

    /** Returns a namespace's summary, which omits the node list, or empty if the namespace does not exist. */
    Optional<NamespaceSummary> summary(String name);

    /** Returns a namespace and its nodes, which are ordered by id. Returns empty if the namespace does not exist. */
    Optional<NamespaceDetail> namespace(String name);

    /**
     * Returns whether {@link #namespace} lists all running nodes, and includes every write that this gateway has
     * answered (R1). Returns false if the namespace does not exist.
     */
    boolean hasCompleteNodeList(String name);

    /**
     * Returns the data source for the fleet map (a grid with one cell per node) and for the charts of the last hour.
     */
    OverviewBackend overview();

    /** Returns the data source for node details, quotas, credentials and past events. */
    ConsoleReports reports();

    /** Returns the operations that let an operator remove nodes and reset a namespace's bootstrap state. */
    ConsoleActions actions();

    /** Returns the operations with which an administrator blocks certificates and changes quotas. */
    ConsoleAdmission admission();

    /** Returns the managed namespaces, with their join tokens and enrolled identities. */
    ConsoleEnrollment enrollment();

    /** Returns the operation that deletes a namespace, and the namespaces that have data but are not served. */
    ConsoleDeletion deletion();

    /**
     * Subscribes to changes. The listener receives a namespace's name after each change to that namespace, and
     * {@link #GATEWAY} after a change to the gateway's own state. The listener runs on the thread that made the change,
     * so it must not block or throw.
     *
     * @return the subscription, which the caller closes to unsubscribe
     */
    Subscription onChange(Consumer<String> listener);

    /** A subscription to changes. Closing it unsubscribes the listener and is idempotent. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * The state of the gateway itself.
     *
     * @param address the address to which nodes connect, as {@code host:port}
     * @param consoleAddress the address to which browsers connect, as {@code host:port}
     * @param issues the gateway-wide issues. If a namespace is not listed in the console, that namespace's issues are
     *     included in this list too.
     */
    record GatewayView(
            String version,
            String address,
            String consoleAddress,
            Instant startedAt,
            Duration uptime,
            List<Issue> issues) {
        public GatewayView {
            issues = List.copyOf(issues);
        }
    }

    /**
     * The state of a namespace, without its nodes.
     *
     * @param revision the namespace's revision, which counts its changes
     * @param epoch the current epoch, which increases each time the bootstrap starts over
     * @param bootstrapPolicy {@code once} or {@code when-empty}
     * @param term the recorded Raft term, or 0 if there is none
     * @param active the number of nodes with a recent heartbeat
     * @param suspected the number of nodes that have missed heartbeats but still hold a lease
     * @param failed the number of nodes whose lease has expired but which are still listed
     * @param issues the issues that need an administrator's attention, most severe first
     */
    record NamespaceSummary(
            String name,
            long revision,
            long epoch,
            BootstrapPhase bootstrap,
            String bootstrapPolicy,
            Optional<LeaderView> leader,
            long term,
            int active,
            int suspected,
            int failed,
            List<Issue> issues) {
        public NamespaceSummary {
            issues = List.copyOf(issues);
        }

        /** Returns the total number of nodes, regardless of their state. */
        public int nodes() {
            return active + suspected + failed;
        }

        /** Returns the highest severity of any issue, or empty if there are no issues. */
        public Optional<Severity> worstSeverity() {
            return issues.stream().map(Issue::severity).min(Comparator.naturalOrder());
        }
    }

    /** The bootstrap phase of a namespace's cluster. */
    enum BootstrapPhase {
        /** No node has permission to create the cluster. The next node that registers will receive that permission. */
        OPEN,
        /** One node has permission to create the cluster, but it is not yet confirmed that the cluster has formed. */
        GRANTED,
        /** The cluster has formed. No node may create another cluster unless an operator resets the bootstrap state. */
        CONFIRMED
    }

    /**
     * The current leader.
     *
     * @param since the time at which this leader was first reported
     */
    record LeaderView(int nodeId, String address, Instant since) {}

    /**
     * An issue that needs an administrator's attention.
     *
     * @param summary a one-sentence summary, without a final period
     * @param since the time at which the issue began
     * @param consequence how the issue affects the gateway's behavior
     * @param remedy what the administrator can do about it
     */
    record Issue(Severity severity, String summary, Instant since, String consequence, String remedy) {}

    /** The severity of an issue, most severe first. */
    enum Severity {
        PROBLEM,
        WARNING
    }

    /**
     * A namespace with its nodes.
     *
     * @param heartbeatInterval the interval at which nodes are expected to send heartbeats
     * @param nodeTimeout the time without a heartbeat after which a lease expires
     */
    record NamespaceDetail(
            NamespaceSummary summary, List<NodeView> nodes, Duration heartbeatInterval, Duration nodeTimeout) {
        public NamespaceDetail {
            nodes = List.copyOf(nodes);
        }
    }

    /**
     * The state of a node.
     *
     * @param host the IP address or host name with which the node registered
     * @param leader whether the node is the recorded leader
     * @param bootstrapNode whether the node was chosen to create the cluster in the current epoch
     * @param heartbeatAge the time since the node's last heartbeat
     * @param revision the revision of the node's last change
     * @param claim the node's last report of which node is the leader, or empty if the node has sent no report since
     *     the gateway started
     * @param likelyCause the problem with the node's credentials that explains why the node is not active, if any
     */
    record NodeView(
            int id,
            String host,
            int port,
            NodeState state,
            boolean leader,
            boolean bootstrapNode,
            List<String> capabilities,
            Map<String, String> metadata,
            Instant joinedAt,
            Instant lastSeen,
            Duration heartbeatAge,
            long revision,
            Optional<LeaderClaim> claim,
            Optional<CauseView> likelyCause,
            NodeReadiness readiness) {
        public NodeView {
            capabilities = List.copyOf(capabilities);
            metadata = Map.copyOf(metadata);
        }

        /**
         * Returns whether the node has sent a heartbeat since the gateway started. Heartbeat times are not kept across
         * a gateway restart.
         *
         * @param start the time at which the gateway started
         */
        public boolean hasHeartbeatSince(Instant start) {
            return lastSeen.isAfter(start);
        }
    }

    /**
     * The likely cause of a node's missing heartbeats.
     *
     * @param code an error reason, such as {@code TOKEN_EXPIRED}
     * @param label the same reason as a phrase, such as "token expired"
     */
    record CauseView(String code, String label, String remedy) {}

    /**
     * A node's report of which node is the leader.
     *
     * @param leader the id of the reported leader
     * @param term the reported term, or 0 if the report had none
     * @param matchesRegistry whether the report matches the leader and term that the gateway currently has recorded
     * @param refusal the error that the node received if the report was refused, or empty if the report was accepted
     * @param superseded whether the node reported itself without a term, and another node has since taken over. Such a
     *     node only stops reporting, so its last report is not a disagreement.
     */
    record LeaderClaim(
            int leader, long term, Instant at, boolean matchesRegistry, String refusal, boolean superseded) {}

    /** A node's state. The JSON API uses the constant's name in lower case. */
    enum NodeState {
        ACTIVE,
        SUSPECTED,
        FAILED
    }
}
