package io.rollcall.cli.supervisor;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.EpochEndedException;
import io.rollcall.client.EpochFile;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionState;
import io.rollcall.process.SupervisorStatus;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A member's session with the gateway. An outage makes no method fail, because the server must keep running (S1). */
final class Membership implements AutoCloseable {
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(2);

    private final LocalNode node;
    private final ClusterMember member;
    private @Nullable ClusterStart start;
    private boolean hasBeenReady;
    private boolean hasReportedReady;
    private volatile long incarnation;
    private volatile @Nullable Subprocess unconfirmedBootstrap;

    /** The cluster that this node was creating or joining has ended before the node was ready. */
    static final class AbandonedException extends Exception {
        private static final long serialVersionUID = 1;
    }

    Membership(LocalNode node, EpochFile epochFile, SupervisorStatus status) {
        this.node = node;
        this.hasBeenReady = epochFile.hasBeenReady();
        this.member = node.client().join(describe(status), epochFile, new SessionEvents(node.log()) {
            @Override
            public void registered(Registration registration) {
                incarnation = registration.incarnation();
            }

            @Override
            public void outage(GatewayException cause) {
                super.outage(cause);
                killUnconfirmedBootstrap();
            }
        });
    }

    private NodeDescription describe(SupervisorStatus status) {
        return node.description().metadata(status.addTo(node.description().metadata()));
    }

    /** Returns the start, or empty while a new node has neither the grant nor a member to join. Never blocks. */
    Optional<ClusterStart> start() throws InterruptedException, AbandonedException {
        requireOpen();
        try {
            if (start == null) {
                start = member.awaitStart(Duration.ZERO);
            }
            return Optional.of(start);
        } catch (TimeoutException | EpochEndedException e) {
            return Optional.empty(); // The next call reports an ended epoch.
        }
    }

    void requireOpen() throws AbandonedException {
        boolean hasEnded = start != null && member.hasEnded(start);
        SessionState state = member.state();
        if (!hasBeenReady && (state == SessionState.EPOCH_ENDED || (hasEnded && !state.isTerminal()))) {
            throw new AbandonedException();
        }
        SessionEvents.requireOpen(state);
    }

    /** Returns the peers, or empty unless the node is connected and the view includes its registration. */
    Optional<Peers> peers() {
        return member.view()
                .filter(view -> member.state() == SessionState.REGISTERED)
                .filter(view -> view.find(node.id())
                        .filter(self -> self.incarnation() == incarnation)
                        .isPresent())
                .map(view -> new Peers(node.id(), view));
    }

    /** Sends the status in the background if it has changed. A failure must not stop the server. */
    void publish(SupervisorStatus status) {
        try {
            member.update(describe(status));
        } catch (IllegalArgumentException | IllegalStateException e) {
            node.log().accept("cannot publish the node's status: " + e.getMessage());
        }
    }

    /**
     * Kills the server if a heartbeat fails before the bootstrap is confirmed. The server already accepts writes, and
     * another node receives the grant when the lease expires (B3).
     */
    void guardBootstrap(Subprocess server) {
        unconfirmedBootstrap = server;
        if (member.disconnectedSince().isPresent()) {
            killUnconfirmedBootstrap();
        }
    }

    private void killUnconfirmedBootstrap() {
        Subprocess server = unconfirmedBootstrap;
        if (server != null) {
            node.log().accept("lost the gateway before the bootstrap was confirmed; killing the server");
            server.kill();
        }
    }

    /** Reports the node's readiness, and whether it is the leader. */
    void report(HealthCheck check) throws InterruptedException, AbandonedException {
        hasReportedReady |= check.isReady();
        if (!hasReportedReady) {
            return;
        }
        try {
            member.reportReady(Objects.requireNonNull(start), READY_TIMEOUT);
        } catch (TimeoutException | EpochEndedException | IllegalStateException e) {
            requireOpen();
            return; // The client keeps sending the report.
        }
        unconfirmedBootstrap = null;
        hasBeenReady = true;
        member.setReady(check.isReady());
        if (check.leaderTerm().isPresent()) {
            member.reportLeader(node.id(), check.leaderTerm());
        } else {
            member.clearLeaderReport();
        }
    }

    /** Returns whether a ready report is on its way, which cannot be taken back yet. */
    boolean isReportPending() {
        return hasReportedReady && !hasBeenReady;
    }

    void reportStopping() {
        if (hasReportedReady && hasBeenReady) {
            member.setReady(false);
        }
    }

    @Override
    public void close() {
        member.close();
    }
}
