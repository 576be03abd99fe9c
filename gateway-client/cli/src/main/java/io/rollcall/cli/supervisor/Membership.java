package io.rollcall.cli.supervisor;

import io.rollcall.cli.supervisor.Observation.Health;
import io.rollcall.cli.supervisor.Observation.Session;
import io.rollcall.cli.supervisor.VolumeState.Phase;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.ClusterView;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionState;
import io.rollcall.client.internal.session.ExclusiveClaim;
import io.rollcall.client.internal.session.MemberReports;
import io.rollcall.client.internal.session.MemberSession;
import io.rollcall.client.internal.session.SessionLoop;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A member's session with the gateway. No method blocks or throws because of a gateway outage, since the supervised
 * server must keep running during one.
 */
final class Membership {
    private static final Set<String> OVERLOAD = Set.of("DEADLINE_EXCEEDED", "RESOURCE_EXHAUSTED");

    private final LocalNode node;
    private final MemberSession session;
    private final ExclusiveClaim claim;
    private boolean hasReportedReady;
    private Optional<String> failure = Optional.empty();

    Membership(LocalNode node, Decision decision) {
        this.node = node;
        session = MemberSession.supervised(
                node.client().channel(), describe(decision, Map.of()), new SessionEvents(node.log()));
        claim = session.loop().claim();
        publish(decision, Map.of());
        session.start(() -> {});
    }

    private NodeDescription describe(Decision decision, Map<String, String> handover) {
        Map<String, String> metadata =
                decision.status().addTo(node.description().metadata());
        metadata.putAll(handover);
        return node.description().metadata(metadata);
    }

    /**
     * Returns the gateway's view of the namespace. Returns empty if the node is not connected, or if the view does not
     * include its current registration yet.
     */
    Optional<ClusterView> view() {
        SessionLoop loop = session.loop();
        return session.view()
                .filter(_ -> loop.state() == SessionState.REGISTERED)
                .filter(view -> view.find(node.id())
                        .filter(self -> self.incarnation() == loop.incarnation() && self.epoch() == view.epoch())
                        .isPresent());
    }

    /** Returns the state of the session that explains why {@link #view} is empty. */
    Session obstacle() {
        SessionLoop loop = session.loop();
        SessionState state = loop.state();
        if (state == SessionState.EPOCH_ENDED) {
            return Session.EPOCH_ENDED;
        } else if (state.isTerminal()) {
            return loop.isLockedOut() ? Session.LOCKED_OUT : Session.EVICTED;
        } else if (claim.isContested()) {
            return claim.isDuplicate() ? Session.DUPLICATE : Session.CONTESTED;
        }
        // A gateway that refuses the credentials is not down, and the renewal may show that this machine was replaced.
        boolean hasFailed = loop.outageUnlessRenewing()
                .filter(cause -> !OVERLOAD.contains(cause.code()))
                .isPresent();
        return hasFailed ? Session.UNAVAILABLE : Session.CONNECTING;
    }

    /**
     * Publishes the supervisor's status and the messages of the {@link CaHandover} as the node's metadata. They are
     * sent in the background, and only if they have changed.
     */
    void publish(Decision decision, Map<String, String> handover) {
        // A gateway that has lost its state learns the current epoch from the members that register (B7). A
        // bootstrapping node reports no epoch, because its cluster does not exist until the gateway has confirmed it.
        if (decision.state().phase() != Phase.BOOTSTRAPPING) {
            session.loop().setMemberOfEpoch(decision.state().cluster().epoch());
        }
        try {
            session.loop().update(describe(decision, handover));
        } catch (IllegalArgumentException | IllegalStateException e) {
            node.log().accept("cannot publish the node's status: " + e.getMessage());
        }
    }

    /** Reports the node's readiness, and whether it is the leader. */
    void report(VolumeState state, Health health) {
        MemberReports reports = session.reports();
        if (health.isReady() && !hasReportedReady) {
            boolean isBootstrap = state.phase() == Phase.BOOTSTRAPPING;
            // Ignore the result of the report. MemberRules sees in the next view whether the gateway has accepted it.
            var _ = reports.reportReady(
                    new ClusterStart(state.cluster().epoch(), isBootstrap, false, List.of()), !isBootstrap);
            hasReportedReady = true;
        }
        reports.setUnready(hasReportedReady && !health.isReady());
        if (health.leaderTerm().isPresent()) {
            reports.reportLeader(node.id(), health.leaderTerm());
        } else {
            reports.withdrawLeader();
        }
    }

    void reportStopping() {
        session.reports().setUnready(hasReportedReady);
    }

    /** Records why the supervisor is failing. {@link #close} then reports this failure instead of an orderly stop. */
    void recordFailure(String failure) {
        this.failure = Optional.of(failure);
    }

    void close() {
        failure.ifPresentOrElse(session::fail, session::close);
    }
}
