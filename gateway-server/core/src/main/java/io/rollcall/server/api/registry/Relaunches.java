package io.rollcall.server.api.registry;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.RecordSuccessor;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.liveness.Leases;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Relates a node that arrives to the nodes of its program's previous launch. Thread-safe. */
public final class Relaunches {
    private static final Logger log = LoggerFactory.getLogger(Relaunches.class);

    /** Bounds the work for one successor on the writer thread, which all namespaces share. */
    private static final int MAX_CANDIDATES = 1_024;

    private final Registry registry;
    private final Leases leases;
    private final Clock clock;

    public Relaunches(Registry registry, Leases leases, Clock clock) {
        this.registry = registry;
        this.leases = leases;
        this.clock = clock;
    }

    /**
     * Suspects the members if the heartbeat streams of all ready ones have broken, as when a launcher has killed them
     * (T1). A node that joined them during {@code stream-grace} would keep their epoch alive, and nobody would bootstrap.
     */
    CompletableFuture<?> beforeJoin(NamespaceRegistry namespace) {
        Set<Session> disconnected = leases.disconnected(namespace.name()).collect(Collectors.toSet());
        NamespaceState state = namespace.state();
        if (disconnected.isEmpty() || !state.activeMembers().map(Node::session).allMatch(disconnected::contains)) {
            return CompletableFuture.completedFuture(null);
        }
        List<LeaseVerdict> verdicts = disconnected.stream()
                .flatMap(session -> state.live(session).stream())
                .filter(node -> node.role().isMember()
                        || node.session().equals(state.bootstrap().bootstrapNode()))
                .map(node -> new LeaseVerdict(
                        node.session(),
                        LeaseVerdict.Kind.SUSPECT,
                        leases.lastSeen(namespace.name(), node, clock.instant())))
                .toList();
        return verdicts.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : namespace.submit(new ApplyLeaseVerdicts(verdicts, clock.instant()));
    }

    /**
     * Lets an ephemeral node take the place of a failed one, if it has become ready between the two states (H4). The
     * future never fails, because the node's own change has been committed, and only the health depends on this one.
     */
    CompletableFuture<?> afterChange(
            NamespaceRegistry namespace, NamespaceState before, NamespaceState after, NodeId id) {
        NamespaceName name = namespace.name();
        Predicate<NodeId> isEphemeral = node -> isEphemeral(name, node);
        Session newcomer = RecordSuccessor.newcomer(before, after, id).orElse(null);
        if (newcomer == null || !isEphemeral.test(id)) {
            return CompletableFuture.completedFuture(null);
        }
        List<NodeId> candidates = Stream.concat(
                        leases.absent(name).filter(isEphemeral).limit(MAX_CANDIDATES),
                        leases.disconnected(name)
                                .map(Session::node)
                                .filter(isEphemeral)
                                .limit(MAX_CANDIDATES))
                .toList();
        if (candidates.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Instant now = clock.instant();
        return submit(
                namespace, new RecordSuccessor(newcomer, candidates, leases.brokenStreams(name, candidates, now), now));
    }

    /**
     * Looks for a successor among the ready nodes if a node reports a failure that it could not report during an outage
     * of the gateway. Its replacement may have connected sooner. The future never fails.
     */
    CompletableFuture<?> afterFailureReport(NamespaceRegistry namespace, NodeId id) {
        NamespaceName name = namespace.name();
        if (!leases.hasNotReconnected(name, id) || !isEphemeral(name, id)) {
            return CompletableFuture.completedFuture(null);
        }
        Instant now = clock.instant();
        Map<Session, Instant> broken = leases.brokenStreams(name, List.of(id), now);
        NamespaceState state = namespace.state();
        return state.readyNodes()
                .filter(node -> node.status() == NodeStatus.ACTIVE && isEphemeral(name, node.id()))
                .map(node -> new RecordSuccessor(node.session(), List.of(id), broken, now))
                .filter(command -> command.changes(state))
                .findFirst()
                .<CompletableFuture<?>>map(command -> submit(namespace, command))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private boolean isEphemeral(NamespaceName name, NodeId id) {
        return registry.machine(name, id.value()).isEphemeral();
    }

    private static CompletableFuture<?> submit(NamespaceRegistry namespace, RecordSuccessor command) {
        return namespace.submit(command).exceptionally(failure -> {
            log.warn(
                    "{}: node {} could not take the place of a failed node: {}",
                    namespace.name(),
                    command.successor().node(),
                    failure.getMessage());
            return false;
        });
    }
}
