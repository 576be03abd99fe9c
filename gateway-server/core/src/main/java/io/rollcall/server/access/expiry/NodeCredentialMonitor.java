package io.rollcall.server.access.expiry;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.access.auth.Connections;
import io.rollcall.server.access.auth.LastRefusals;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryListener;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Warns about nodes that have not renewed their credentials, and determines the {@link LikelyCause} when a node is
 * suspected or fails. Thread-safe.
 *
 * <p>The monitor uses only the credentials that this gateway has verified on each node's own connections, so no caller
 * can affect the result for another node. In a gateway cluster, each gateway therefore monitors the nodes that are
 * connected to it, even if another gateway owns their namespace.
 */
public final class NodeCredentialMonitor implements RegistryListener {
    private final Connections connections;
    private final LastRefusals refusals;
    private final Alarms alarms;
    private final Consumer<Lockout> audit;
    private final Clock clock;
    private final Ticker ticker;
    private final Map<NamespaceName, Monitored> namespaces = new ConcurrentHashMap<>();

    /** The namespaces that have had nodes since the gateway started. {@link #report} skips all other namespaces. */
    private final Set<NamespaceName> occupied = ConcurrentHashMap.newKeySet();

    private record Monitored(NamespaceCredentials credentials, CredentialWarnings warnings) {}

    /**
     * Creates a monitor.
     *
     * @param audit receives each group of nodes that were suspected or failed because of their credentials, for the
     *     audit log. It is called on the registry's writer thread, so it must not block.
     */
    public NodeCredentialMonitor(
            Connections connections,
            LastRefusals refusals,
            Alarms alarms,
            Consumer<Lockout> audit,
            Clock clock,
            Ticker ticker) {
        this.connections = connections;
        this.refusals = refusals;
        this.alarms = alarms;
        this.audit = audit;
        this.clock = clock;
        this.ticker = ticker;
        connections.onClosed((caller, use) -> {
            if (caller instanceof NodeCaller node) {
                find(node.namespace()).ifPresent(found -> found.credentials.connectionClosed(node.node(), use));
            }
        });
    }

    private Optional<Monitored> find(NamespaceName namespace) {
        return Optional.ofNullable(namespaces.get(namespace));
    }

    @Override
    public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {
        namespaces.put(
                namespace,
                new Monitored(
                        new NamespaceCredentials(namespace, state, connections, refusals),
                        new CredentialWarnings(namespace, alarms, ticker.read())));
        if (!state.nodes().isEmpty()) {
            occupied.add(namespace);
        }
    }

    @Override
    public void end(NamespaceName namespace) {
        occupied.remove(namespace);
        Optional.ofNullable(namespaces.remove(namespace)).ifPresent(ended -> ended.warnings.clearAlarm());
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        find(namespace).ifPresent(found -> {
            occupied.add(namespace);
            for (Lockout lockout : found.credentials.committed(after, entries, clock.instant())) {
                audit.accept(lockout);
                found.warnings.add(lockout);
            }
        });
    }

    /** Updates the log and the alarms. Call this method every second, from one thread. */
    public void report() {
        occupied.forEach(namespace -> find(namespace).ifPresent(monitored -> {
            Instant now = clock.instant();
            monitored.credentials.forgetIdleConnections(now);
            monitored.warnings.report(() -> monitored.credentials.expiries(now), ticker.read());
            if (!namespaces.containsKey(namespace)) {
                monitored.warnings.clearAlarm(); // The namespace was removed while its alarm was being raised.
            }
        }));
    }

    /**
     * Returns the problem with a node's credentials that probably stopped its heartbeats. Returns empty if the node is
     * active, or if its credentials do not explain the missing heartbeats.
     */
    public Optional<LikelyCause> likelyCause(NamespaceName namespace, NodeId node) {
        return find(namespace).flatMap(found -> found.credentials.likelyCause(node));
    }

    /**
     * Returns summaries of when the nodes' credentials expire. Each served namespace has one summary for certificates
     * and one for tokens. This method scans all nodes.
     */
    public List<NodeExpiry> expiries() {
        Instant now = clock.instant();
        return namespaces.values().stream()
                .flatMap(monitored -> monitored.credentials.expiries(now).stream())
                .toList();
    }
}
