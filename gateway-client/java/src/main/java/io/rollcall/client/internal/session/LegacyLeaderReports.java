package io.rollcall.client.internal.session;

import com.google.protobuf.Message;
import io.rollcall.client.LeaderReport;
import io.rollcall.client.Registration;
import io.rollcall.client.Revision;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.connection.Reads;
import io.rollcall.client.internal.connection.Replies;
import io.rollcall.client.internal.connection.ReplyObserver;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetLeaderResponse;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.GetStatsResponse;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.LeaderState;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.UpdateLeaderResponse;
import io.rollcall.v1.WatchChange;
import io.rollcall.v1.WatchNodesResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the leader reports of a legacy node, whose application reports only after an election. A node that receives the
 * bootstrap grant also reports itself as the leader, which confirms the grant (B3).
 *
 * <p>The gateway forgets a leader whose lease expires (L3), and the application would not report again. If a node
 * reports itself as the leader, this class therefore remembers the report (the claim), and repeats it in the node's
 * next session. It drops the claim as soon as any reply shows another leader, term or epoch.
 *
 * <p>Thread-safe. The state is guarded by {@code this}, which is never held during a call.
 */
public final class LegacyLeaderReports implements ReplyObserver {
    private static final Logger log = LoggerFactory.getLogger(LegacyLeaderReports.class);
    private static final long UNSENT = 0;

    private final RetryingCalls calls;
    private final SessionLoop loop;
    private final SessionScheduler scheduler;
    private final int nodeId;

    /**
     * Held while a leader report is being sent, so that a repetition of an old report cannot arrive after a newer
     * report from the application.
     */
    private final Object sending = new Object();

    private @Nullable Claim claim;
    private @Nullable Revision lastGrant;
    private @Nullable Revision checkedAt;

    /**
     * This node's remembered report that it is the leader.
     *
     * @param incarnation the session that has sent the report, or {@link #UNSENT}
     */
    private record Claim(OptionalLong term, Revision revision, long incarnation) {
        boolean isFor(Revision other) {
            return revision.registryId().equals(other.registryId());
        }

        boolean isSupersededBy(LeaderState seen, int self) {
            if (seen.getTerm() < term.orElse(0)) {
                // If the gateway has accepted this claim and now shows a lower term, an operator has cleared the leader
                // (L1). If the claim is still unsent, a lower term is expected.
                return incarnation != UNSENT;
            }
            return seen.getTerm() > term.orElse(0) || (seen.hasLeaderId() && seen.getLeaderId() != self);
        }
    }

    public LegacyLeaderReports(RetryingCalls calls, SessionLoop loop, SessionScheduler scheduler) {
        this.calls = calls;
        this.loop = loop;
        this.scheduler = scheduler;
        this.nodeId = loop.current().nodeId();
    }

    /**
     * Begins to observe the client's replies. If the first registration has received the bootstrap grant, also reports
     * this node as the leader, on the calling thread, which confirms the grant. Never throws.
     */
    public void start() {
        calls.addObserver(this);
        adoptGrant();
        check();
    }

    /**
     * Reports to the gateway that {@code leaderId} is the leader. If the report has a term and is accepted, it shows
     * that this node has joined the cluster. This node's later registrations then present the cluster's epoch, so that
     * the node cannot receive a bootstrap grant or enter a newer cluster (B7).
     */
    public LeaderReport report(int leaderId, OptionalLong term) {
        synchronized (sending) {
            if (term.orElse(1) < 1) {
                throw new IllegalArgumentException("term: " + term.getAsLong() + " (expected: 1 or more)");
            }
            // The node may have just received a bootstrap grant. Handle it now, because otherwise the next heartbeat
            // would turn it into a claim to be the leader, which would overwrite this newer report.
            adoptGrant();
            // Replace the remembered report before the call. Even if the call fails, a new election has happened, and
            // the result of the previous one must not be repeated.
            setClaim(leaderId == nodeId ? new Claim(term, loop.current().revision(), UNSENT) : null);
            return send(leaderId, term);
        }
    }

    private LeaderReport send(int leaderId, OptionalLong term) {
        long incarnation = loop.incarnation();
        UpdateLeaderResponse reply = calls.call(
                GatewayServiceGrpc.getUpdateLeaderMethod(), LeaderReports.request(leaderId, incarnation, term));
        LeaderReport report = Replies.leaderReport(reply);
        if (report.accepted() && leaderId == nodeId) {
            setClaim(new Claim(term, Replies.revision(reply), incarnation));
        }
        if (report.accepted() && term.isPresent()) {
            loop.setMemberOfEpoch(reply.getEpoch());
        }
        return report;
    }

    @Override
    public synchronized void onReply(Revision revision, Message reply) {
        if (claim != null && claim.isFor(revision) && contradicts(claim, revision, reply)) {
            claim = null;
        }
        if (claim != null && loop.isUnready()) {
            // The node has lost its address. The gateway clears an unready leader, so the report must be repeated.
            claim = new Claim(claim.term(), claim.revision(), UNSENT);
        }
        if (reply instanceof GetLeaderResponse) {
            checkedAt = revision;
        } else if (reply instanceof HeartbeatResponse heartbeat
                && heartbeat.getStatus().equals("acknowledged")) {
            adoptGrant();
            // While this node believes that it leads, ask the gateway for the leader whenever the revision changes,
            // because the application may never ask. Without this check, the node might not learn that another node has
            // become the leader, and would keep its remembered report. If both nodes' leases then expired, the gateway
            // would forget the real leader, and this node would repeat its outdated report in its next session.
            if (claim != null && (claim.incarnation() != loop.incarnation() || !revision.equals(checkedAt))) {
                scheduler.schedule(Duration.ZERO, this::check);
            }
        }
    }

    private synchronized void adoptGrant() {
        Registration latest = loop.current();
        if (latest.bootstrap() && (lastGrant == null || !isSameEpoch(lastGrant, latest.revision()))) {
            lastGrant = latest.revision();
            claim = new Claim(OptionalLong.empty(), latest.revision(), UNSENT);
        }
    }

    /**
     * Checks whether this node is still the leader, and repeats its remembered leader report if necessary. The method
     * first asks the gateway for the leader. If the reply names another node, {@link #onReply} drops the remembered
     * report. Otherwise the report is sent, unless the current session has already sent it. If a call fails, the next
     * heartbeat triggers another check.
     */
    private void check() {
        try {
            if (claim().isPresent()) {
                GetLeaderRequest request =
                        Reads.notBefore(calls.position().get(), GetLeaderRequest.getDefaultInstance());
                GetLeaderResponse reply = calls.call(GatewayServiceGrpc.getGetLeaderMethod(), request);
                if (reply.getStateAgeMs() > 0) {
                    return; // Stale state may hide another leader (R2).
                }
                if (claim().filter(it -> !it.isFor(Replies.revision(reply))).isPresent()) {
                    moveClaim(calls.call(GatewayServiceGrpc.getGetStatsMethod(), GetStatsRequest.getDefaultInstance()));
                    return; // The next heartbeat checks the moved claim.
                }
            }
            synchronized (sending) {
                claim().filter(it -> it.incarnation() != loop.incarnation() && !loop.isUnready())
                        .ifPresent(it -> send(nodeId, it.term()));
            }
        } catch (Throwable e) { // The application's interceptors can throw anything.
            if (!loop.state().isTerminal()) {
                log.warn("Node {} could not confirm that it is the leader; retrying: {}", nodeId, e.toString());
            }
        }
    }

    /**
     * Moves the claim to a gateway that was restored or has lost its data, and has taken this node back (B11). The claim
     * ends instead if that gateway has chosen another node to bootstrap, which may have formed another cluster.
     */
    private synchronized void moveClaim(GetStatsResponse stats) {
        Revision revision = Replies.revision(stats);
        if (claim != null && !claim.isFor(revision)) {
            boolean isKept = revision.epoch() == claim.revision().epoch()
                    && (!stats.hasBootstrapNodeId() || stats.getBootstrapNodeId() == nodeId);
            claim = isKept ? new Claim(claim.term(), revision, UNSENT) : null;
        }
    }

    private boolean contradicts(Claim own, Revision revision, Message reply) {
        if (revision.number() < own.revision().number()) {
            return false; // The reply describes the time before the report.
        }
        return !isSameEpoch(own.revision(), revision)
                || leadersIn(reply).anyMatch(seen -> own.isSupersededBy(seen, nodeId));
    }

    private static boolean isSameEpoch(Revision one, Revision other) {
        return one.epoch() == other.epoch() && one.registryId().equals(other.registryId());
    }

    private static Stream<LeaderState> leadersIn(Message reply) {
        return switch (reply) {
            case GetLeaderResponse it ->
                leader(it.getTerm(), it.hasLeader(), it.getLeader().getNodeId());
            case RegisterNodeResponse it ->
                leader(it.getTerm(), it.hasLeader(), it.getLeader().getNodeId());
            case UpdateLeaderResponse it -> leader(it.getTerm(), it.hasLeaderNodeId(), it.getLeaderNodeId());
            case GetStatsResponse it -> leader(it.getTerm(), it.hasLeaderNodeId(), it.getLeaderNodeId());
            case WatchNodesResponse it
            when it.getSnapshot().getComplete() -> Stream.of(it.getSnapshot().getLeader());
            case WatchNodesResponse it ->
                it.getChanges().getChangesList().stream()
                        .filter(WatchChange::hasLeader)
                        .map(WatchChange::getLeader)
                        .reduce((_, later) -> later)
                        .stream();
            default -> Stream.empty();
        };
    }

    private static Stream<LeaderState> leader(long term, boolean hasLeader, int id) {
        LeaderState.Builder state = LeaderState.newBuilder().setTerm(term);
        return Stream.of((hasLeader ? state.setLeaderId(id) : state).build());
    }

    private synchronized Optional<Claim> claim() {
        return Optional.ofNullable(claim);
    }

    private synchronized void setClaim(@Nullable Claim next) {
        claim = next;
    }

    public void close() {
        calls.removeObserver(this);
        scheduler.close();
    }
}
