package io.rollcall.client.internal.session;

import io.grpc.Status;
import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.ClusterView;
import io.rollcall.client.EpochEndedException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.client.internal.concurrent.SystemScheduler;
import io.rollcall.client.internal.connection.ClientContext;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.client.internal.connection.GatewayChannel;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the ready step on behalf of a legacy node. The node needs that step under the bootstrap policy
 * {@code when-empty}, because only a node that has registered as joining can start the next epoch (B4).
 *
 * <p>Normally, a node creates or joins its cluster and then reports ready. This class reverses that order: it reports
 * ready first, and only then passes the bootstrap grant or the peers to the application. Until the ready report, the
 * gateway could still give the grant to another node, and a legacy application cannot discard a cluster that it has
 * started. Only one thread at a time may call {@link #await}.
 */
public final class LegacyJoin {
    private static final Logger log = LoggerFactory.getLogger(LegacyJoin.class);
    private static final Duration MAX_LEADER_WAIT = Duration.ofSeconds(1);

    private final ClientContext context;
    private final LegacyListener events;
    private final ClusterMember member;

    /**
     * The epoch and role (bootstrap or join) for which a ready report has been sent, or null if none has. If
     * {@link #await} times out, the gateway may still have applied the report, so the next call repeats the same
     * report.
     */
    private @Nullable ClusterStart reported;

    /** The registration that {@link #await} has returned, or null while the node is waiting. */
    private volatile @Nullable Registration result;

    public LegacyJoin(GatewayClient client, NodeDescription description, SessionListener listener) {
        context = GatewayChannel.contextOf(client.channel());
        events = new LegacyListener(listener);
        member = client.join(description, events);
    }

    /**
     * Prepares to call {@link #await} again after it has timed out, with a new description and listener. Returns false
     * if the session has ended in the meantime.
     */
    public boolean resume(NodeDescription description, SessionListener listener) {
        if (member.state().isTerminal()) {
            close();
            return false;
        }
        events.setTarget(listener);
        member.update(description);
        return true;
    }

    /**
     * Waits until the node is ready, and returns its session. If the wait times out, this method throws, but the node
     * stays registered and keeps waiting in the background. That is necessary because the gateway may require the node
     * to stay connected for longer than {@code timeout} before it starts the next epoch (B4). Any other failure ends
     * the session.
     */
    public LegacySession await(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        SessionLoop loop = events.loop();
        try {
            ClusterStart start = awaitReady(deadline);
            LegacySession session = new LegacySession(context.calls(), loop, new SystemScheduler(), this);
            context.closeWithClient(session);
            Optional<Node> leader = awaitLeader(deadline);
            result = copy(loop.current(), start.bootstrap(), leader, start.members());
            events.forwardRegistrations(this::forApplication);
            return session;
        } catch (TimeoutException e) {
            log.warn("The join is not complete: {}", e.getMessage());
            throw loop.outage()
                    .orElseGet(() -> Failures.from(Status.DEADLINE_EXCEEDED.withDescription(
                            e.getMessage() + "; call joinCluster again to keep waiting, or else leaveCluster")));
        } catch (InterruptedException _) {
            close();
            Thread.currentThread().interrupt();
            throw Failures.from(Status.CANCELLED.withDescription("the join was interrupted"));
        } catch (GatewayException e) {
            close();
            throw e;
        }
    }

    private ClusterStart awaitReady(long deadline) throws InterruptedException, TimeoutException {
        while (true) {
            ClusterStart start = reported == null ? member.awaitStart(until(deadline)) : reported;
            reported = start;
            try {
                member.reportReady(start, until(deadline));
                return start;
            } catch (EpochEndedException _) {
                // The application has not been told to create or join the ended cluster, so it has nothing to discard,
                // and the node can wait for the next cluster.
                reported = null;
            }
        }
    }

    /**
     * Waits briefly until the gateway lists a leader, so that the registration that {@link #await} returns can include
     * it. Legacy nodes expect the bootstrap node to be the leader from the start (B6). With the ready step, however,
     * the bootstrap node can report itself as the leader only after its ready report.
     */
    private Optional<Node> awaitLeader(long deadline) throws InterruptedException {
        try {
            Duration limit = Collections.min(List.of(MAX_LEADER_WAIT, until(deadline)));
            return leaderIn(member.awaitView(view -> leaderIn(view).isPresent(), limit));
        } catch (TimeoutException _) {
            return Optional.empty();
        }
    }

    private Optional<Node> leaderIn(ClusterView view) {
        return view.leader()
                .filter(node -> node.epoch() == events.loop().current().epoch());
    }

    private static Duration until(long deadline) {
        return Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
    }

    /** Returns the epoch that the node has bootstrapped or joined, or 0 while it is waiting. */
    public long epoch() {
        Registration first = result;
        return first == null ? 0 : first.epoch();
    }

    /**
     * Returns whether the legacy application may see a node as its peer. Other nodes that are still joining are hidden,
     * because they may be waiting for the next epoch's cluster.
     */
    public boolean isVisible(Node node) {
        return node.id() == member.nodeId() || (!node.joining() && node.epoch() == epoch());
    }

    /**
     * Returns the registration as the legacy application must see it. The gateway answered the node's first
     * registration before the peers were ready, so this method replaces its peers and leader with those that
     * {@link #await} found. If the node later updates its description, the gateway's reply no longer contains the
     * bootstrap grant, so this method copies the grant from the first registration of the same session.
     */
    Registration forApplication(Registration latest) {
        Registration first = result;
        if (first != null && first.revision().equals(latest.revision())) {
            return copy(latest, first.bootstrap(), first.leader(), first.members());
        }
        boolean hasGrant = first != null && first.bootstrap() && first.incarnation() == latest.incarnation();
        List<Node> peers = latest.members().stream().filter(this::isVisible).toList();
        return copy(latest, hasGrant, latest.leader(), peers);
    }

    private static Registration copy(Registration from, boolean bootstrap, Optional<Node> leader, List<Node> peers) {
        return new Registration(
                from.nodeId(),
                from.incarnation(),
                bootstrap,
                from.revision(),
                from.term(),
                from.heartbeatInterval(),
                from.nodeTimeout(),
                leader,
                peers);
    }

    public void close() {
        member.close();
    }
}
