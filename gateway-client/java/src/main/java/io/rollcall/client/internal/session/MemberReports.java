package io.rollcall.client.internal.session;

import io.rollcall.client.ClusterStart;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayException;
import io.rollcall.client.LeaderReport;
import io.rollcall.client.Registration;
import io.rollcall.client.internal.concurrent.Backoff;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.connection.Replies;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.ReportReadyRequest;
import io.rollcall.v1.UpdateLeaderResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a cluster member's ready report, and after that its leader report, in the background. Both are retried
 * until the gateway has answered them. Thread-safe; the mutable state is guarded by {@code this}, which is never held
 * during a call.
 */
public final class MemberReports {
    private static final Logger log = LoggerFactory.getLogger(MemberReports.class);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

    private final RetryingCalls calls;
    private final SessionLoop loop;
    private final SessionScheduler scheduler;
    private final Backoff backoff;

    private @Nullable Ready ready;
    private @Nullable Leader leader;
    private boolean isLeaderDue;

    /** Whether the application has declared the member unready. */
    private boolean isDeclaredUnready;

    /** The revision in the reply to the last leader report. */
    private long answeredAt;

    /**
     * The revision of the latest view that did not reflect this node's last leader report, or 0 if there is no such
     * view. If this revision is higher than {@link #answeredAt}, a later change at the gateway has undone the report,
     * so the report is sent again.
     */
    private long undoneAt;

    /**
     * Whether the application has made a new report, or the node has registered again, since {@link #step} last began.
     * If so, the next run of {@code step} is already scheduled.
     */
    private boolean hasNews;
    /**
     * The epoch and role of the last ready report that the gateway refused with EPOCH_ENDED, or null if there is none.
     */
    private @Nullable ClusterStart refused;
    /** The session that sent the refused report. */
    private long refusedIncarnation;

    private volatile @Nullable GatewayException failure;

    /**
     * A ready report that is being sent, or has been.
     *
     * @param result completes when the gateway acknowledges the report, or refuses it permanently
     */
    private record Ready(ClusterStart start, boolean hasBeenReady, CompletableFuture<Void> result) {
        boolean isAcknowledged() {
            return result.isDone() && !result.isCompletedExceptionally();
        }
    }

    private record Leader(int id, OptionalLong term, boolean isWithdrawn) {
        /**
         * Returns whether the view shows that the gateway no longer reflects this leader report. An operator may have
         * cleared the leader (L1), or an older report of this node may have reached the gateway after this one.
         */
        boolean isUndoneIn(ClusterView view, int self) {
            OptionalInt recorded = view.leaderId();
            long recordedTerm = view.term();
            if (isWithdrawn) {
                return recorded.equals(OptionalInt.of(self)) && recordedTerm <= term.orElse(0);
            }
            return recordedTerm < term.orElse(0)
                    || (recordedTerm == term.orElse(0) && id == self && recorded.isEmpty());
        }
    }

    public MemberReports(RetryingCalls calls, SessionLoop loop, SessionScheduler scheduler, RandomGenerator random) {
        this.calls = calls;
        this.loop = loop;
        this.scheduler = scheduler;
        this.backoff = new Backoff(random);
    }

    /**
     * Sends the ready report in the background. The returned future completes when the gateway acknowledges the report,
     * or fails with a {@link GatewayException}.
     */
    public synchronized CompletableFuture<Void> reportReady(ClusterStart start, boolean hasBeenReady) {
        if (ready == null
                || ready.result().isCompletedExceptionally()
                || !(ready.isAcknowledged() || StartFinder.isSameAttempt(ready.start(), start))) {
            ready = new Ready(start, hasBeenReady, new CompletableFuture<>());
            sendSoon();
        }
        return ready.result();
    }

    public synchronized void setUnready(boolean isUnready, String reason) {
        loop.setUnreadyReason(isUnready ? reason : "");
        setUnready(isUnready);
    }

    public synchronized void setUnready(boolean isUnready) {
        isDeclaredUnready = isUnready;
        updateReadiness();
    }

    /** Makes the member unready while the application declares it so, or its address is lost, and otherwise ready. */
    synchronized void updateReadiness() {
        boolean isUnready = isDeclaredUnready || loop.isAddressLost();
        if (isUnready != loop.isUnready()) {
            loop.setUnready(isUnready);
            repeatReady();
        }
    }

    /**
     * Sends the ready report again, with the member's current state (ready or unready). Does nothing while the node's
     * very first ready report is pending. A caller is waiting for that report's future, and a new report would replace
     * the future with another one.
     */
    private synchronized void repeatReady() {
        if (ready != null && (ready.hasBeenReady() || ready.isAcknowledged())) {
            ready = new Ready(ready.start(), true, new CompletableFuture<>());
            sendSoon();
        }
    }

    /**
     * Returns whether the gateway has refused this session's ready report for the given epoch and role, because the
     * epoch has ended.
     */
    public synchronized boolean hasEnded(ClusterStart start) {
        return refused != null
                && StartFinder.isSameAttempt(refused, start)
                && loop.latest()
                        .filter(known -> known.incarnation() == refusedIncarnation)
                        .isPresent();
    }

    /** Returns the reason why a report is being retried, or empty if none is. */
    public Optional<GatewayException> failure() {
        return Optional.ofNullable(failure);
    }

    public synchronized void reportLeader(int id, OptionalLong term) {
        Leader reported = new Leader(id, term, false);
        if (!reported.equals(leader)) {
            leader = reported;
            sendSoon();
        }
    }

    public synchronized void withdrawLeader() {
        if (leader != null && !leader.isWithdrawn()) {
            leader = new Leader(leader.id(), leader.term(), true);
            sendSoon();
        }
    }

    public synchronized void clearLeader() {
        leader = null;
    }

    /**
     * Sends the ready report and the leader report without delay. Called when a report has changed or must be repeated.
     * That includes each new registration, because the gateway forgets the leader when the leader's session ends (L3).
     */
    public synchronized void sendSoon() {
        isLeaderDue = true;
        hasNews = true;
        scheduler.schedule(Duration.ZERO, this::step);
    }

    /**
     * Sends the ready report or the leader report again if the view shows a different readiness or leader than this
     * node has reported.
     */
    public synchronized void onView(ClusterView view, int self) {
        if (view.find(self).filter(node -> node.unready() != loop.isUnready()).isPresent()) {
            repeatReady();
        }
        if (leader != null && leader.isUndoneIn(view, self)) {
            undoneAt = view.revision().number();
            repeatIfUndone();
        }
    }

    private synchronized void repeatIfUndone() {
        if (!isLeaderDue && undoneAt > answeredAt) {
            sendSoon();
        }
    }

    private void step() {
        Ready current;
        synchronized (this) {
            hasNews = false;
            current = ready;
        }
        Registration registration = loop.latest().orElse(null);
        if (current == null || registration == null || loop.state().isTerminal()) {
            return;
        }
        try {
            if (!current.result().isDone()) {
                sendReady(current, registration);
            }
            if (current.isAcknowledged() && !loop.isUnready()) {
                sendLeader(registration);
            }
            failure = null;
            backoff.reset();
        } catch (GatewayException e) {
            failure = e;
            log.debug("A report of node {} failed; retrying: {}", registration.nodeId(), e.getMessage());
            repeatAfter(backoff.next(e, Collections.min(List.of(MAX_BACKOFF, loop.interval()))));
        } catch (Throwable e) { // The application's interceptors can throw anything.
            if (!loop.state().isTerminal()) {
                log.error("Unexpected error in a report of node {}; retrying", registration.nodeId(), e);
                repeatAfter(MAX_BACKOFF);
            }
        }
    }

    private void sendReady(Ready report, Registration registration) {
        log.debug(
                "Node {} is reporting ready in epoch {}",
                registration.nodeId(),
                report.start().epoch());
        ReportReadyRequest request = ReportReadyRequest.newBuilder()
                .setNodeId(registration.nodeId())
                .setIncarnation(registration.incarnation())
                .setEpoch(report.start().epoch())
                .setBootstrapped(report.start().bootstrap() && !report.hasBeenReady())
                .setUnready(loop.isUnready())
                .setHasDisk(loop.hasDisk())
                .build();
        try {
            calls.call(GatewayServiceGrpc.getReportReadyMethod(), request);
        } catch (GatewayException e) {
            // Give up only if the epoch has ended and the node has never been ready. The application is then waiting
            // for the result, and receives the refusal. If the node has been ready before, nobody waits for the result,
            // and giving up would leave the node listed as joining. In that case, retry even EPOCH_ENDED until the
            // session ends. A retry can still succeed if the gateway loses its state in the meantime.
            if (!e.hasReason("EPOCH_ENDED") || report.hasBeenReady()) {
                throw e;
            }
            recordRefusal(report.start(), registration);
            report.result().completeExceptionally(e);
            return;
        }
        // If the node has registered again during the call, the acknowledgment was for the old session, and markReady
        // returns false. Do not complete the future then, because the report is sent again for the new session.
        if (loop.markReady(registration.incarnation(), report.start().epoch())) {
            report.result().complete(null);
            // The readiness may have changed during the very first report, which repeatReady does not replace.
            if (request.getUnready() != loop.isUnready()) {
                repeatReady();
            }
        }
    }

    private synchronized void recordRefusal(ClusterStart start, Registration registration) {
        refused = start;
        refusedIncarnation = registration.incarnation();
    }

    private void sendLeader(Registration registration) {
        Leader report;
        synchronized (this) {
            report = isLeaderDue ? leader : null;
            undoneAt = 0;
        }
        if (report == null) {
            return;
        }
        UpdateLeaderResponse response = calls.call(
                GatewayServiceGrpc.getUpdateLeaderMethod(),
                LeaderReports.request(report.id(), registration.incarnation(), report.term()).toBuilder()
                        .setWithdraw(report.isWithdrawn())
                        .build());
        LeaderReport reply = Replies.leaderReport(response);
        // A leader report without a term is always repeated, so that the gateway can detect two leaders (L5). A report
        // with a term is repeated only if it was refused but may still succeed, for example once the reported leader is
        // ready.
        boolean isSettled = report.isWithdrawn()
                || (report.term().isPresent()
                        && (reply.accepted() || reply.term() > report.term().getAsLong()));
        synchronized (this) {
            isLeaderDue = hasNews || !isSettled;
            answeredAt = response.getRevision();
            // While the call was in flight, the watch may already have shown a later change that undid this report.
            repeatIfUndone();
        }
        if (!isSettled) {
            repeatAfter(loop.interval());
        }
    }

    private synchronized void repeatAfter(Duration delay) {
        if (!hasNews) { // Otherwise a step is already due.
            scheduler.schedule(delay, this::step);
        }
    }

    public void close() {
        scheduler.close();
    }
}
