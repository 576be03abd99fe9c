package io.rollcall.server.registry.liveness;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.SessionEnd;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Detects two processes that share a node identity and keep replacing each other's session.
 *
 * <pre>
 *   1. Process A registers.
 *   2. Process B registers with the same node id, which replaces A's session.
 *   3. A sends a heartbeat (evidence), gets "not_found" and registers again, which replaces B's session.
 *   4. B sends a heartbeat (evidence), gets "not_found" and registers again, and so on.
 * </pre>
 *
 * <p>A session replacement is evidence of a duplicate in two cases. In the first, the replaced session sends another
 * heartbeat, which shows that both processes are running. In the second, the node switches back to its previous
 * address. Each replacement counts at most once, and ordinary restarts of a node do not count. An alarm is raised when
 * a node has {@value #EVIDENCE_THRESHOLD} pieces of evidence within one time window (four heartbeat intervals, but at
 * least a minute). The alarm clears once a whole window passes without new evidence.
 *
 * <p>Only the {@value #MAX_TRACKED_NODES} most recently changed nodes of each namespace are tracked. Thread-safe.
 */
public final class DuplicateNodeDetector implements RegistryListener {
    static final int EVIDENCE_THRESHOLD = 3;
    static final int MAX_TRACKED_NODES = 1_024;
    private static final int MAX_LISTED_NODES = 5;
    private static final Duration MIN_WINDOW = Duration.ofMinutes(1);
    /**
     * The length, in heartbeat intervals, of the time window in which evidence of a duplicate is counted. A process may
     * not notice that its session was replaced until its next heartbeat, so each piece of evidence can take a whole
     * interval to appear.
     */
    private static final int HEARTBEATS_PER_WINDOW = 4;

    private final Alarms alarms;
    private final Ticker ticker;
    private final Map<NamespaceName, TrackedNodes> namespaces = new ConcurrentHashMap<>();

    public DuplicateNodeDetector(Alarms alarms, Ticker ticker) {
        this.alarms = alarms;
        this.ticker = ticker;
    }

    private static long window(Node node) {
        return Math.max(node.timing().heartbeatInterval().toNanos() * HEARTBEATS_PER_WINDOW, MIN_WINDOW.toNanos());
    }

    /** The recently changed nodes of one namespace, least recently changed first. */
    private static final class TrackedNodes extends LinkedHashMap<NodeId, DuplicateEvidence> {
        TrackedNodes() {
            super(16, 0.75f, true);
        }

        @Override
        protected boolean removeEldestEntry(Map.Entry<NodeId, DuplicateEvidence> eldest) {
            return size() > MAX_TRACKED_NODES;
        }
    }

    @Override
    public void end(NamespaceName namespace) {
        namespaces.remove(namespace);
        alarms.clear(subject(namespace));
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        if (entries.isEmpty()) {
            // The erasure of a deleted namespace is a commit without entries. It arrives after end() has removed the
            // namespace from the map, and must not add the namespace again.
            return;
        }
        TrackedNodes nodes = namespaces.computeIfAbsent(namespace, _ -> new TrackedNodes());
        long now = ticker.read();
        synchronized (nodes) {
            for (LogEntry entry : entries) {
                if (entry.change() instanceof Change.NodeChanged changed) {
                    String address = changed.node().details().address();
                    nodes.computeIfAbsent(changed.node().id(), _ -> new DuplicateEvidence(address, now))
                            .recordChange(
                                    address, changed.ended().map(SessionEnd::reason), window(changed.node()), now);
                }
            }
        }
    }

    /** Records a heartbeat from a session that a newer registration of the same node has replaced. */
    public void recordStaleHeartbeat(NamespaceName namespace, NodeId node) {
        TrackedNodes nodes = namespaces.get(namespace);
        if (nodes != null) {
            synchronized (nodes) {
                DuplicateEvidence evidence = nodes.get(node);
                if (evidence != null) {
                    evidence.recordStaleHeartbeat(ticker.read());
                }
            }
        }
    }

    /** Raises or clears the duplicate node alarm of each namespace. Should be called every few seconds. */
    public void check() {
        namespaces.forEach(this::check);
    }

    private void check(NamespaceName namespace, TrackedNodes nodes) {
        long now = ticker.read();
        Map<Integer, String> duplicates = new TreeMap<>();
        synchronized (nodes) {
            nodes.values().removeIf(evidence -> evidence.isExpired(now));
            nodes.forEach((id, evidence) -> {
                if (evidence.isDuplicate(now)) {
                    duplicates.put(id.value(), id.value() + " (" + evidence.addresses() + ")");
                }
            });
        }
        if (duplicates.isEmpty()) {
            alarms.clear(subject(namespace));
        } else {
            alarms.raise(
                    subject(namespace),
                    "two processes are alternately registering as node " + formatList(duplicates),
                    "each registration ends the session of the other process",
                    "find the second machine with this node's certificate among the addresses on the Events tab, and give"
                            + " each machine its own node id");
        }
    }

    private static String formatList(Map<Integer, String> duplicates) {
        String named = duplicates.values().stream().limit(MAX_LISTED_NODES).collect(Collectors.joining(", "));
        return duplicates.size() > MAX_LISTED_NODES
                ? named + " and " + (duplicates.size() - MAX_LISTED_NODES) + " more"
                : named;
    }

    private static Alarm.Subject subject(NamespaceName namespace) {
        return Alarm.Subject.of(Alarm.AlarmType.DUPLICATE_NODE, namespace);
    }
}
