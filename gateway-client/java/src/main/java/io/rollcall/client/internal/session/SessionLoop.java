package io.rollcall.client.internal.session;

import io.grpc.Status;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.Registration;
import io.rollcall.client.Revision;
import io.rollcall.client.SessionListener;
import io.rollcall.client.SessionState;
import io.rollcall.client.internal.concurrent.Backoff;
import io.rollcall.client.internal.concurrent.LongBackoff;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.connection.ClientContext;
import io.rollcall.client.internal.connection.DueCheck;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.client.internal.connection.Replies;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.process.Version;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.NodeUpdate;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.SessionEnd;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine that keeps one node registered.
 *
 * <pre>
 *   (start)    → REGISTERED   join() succeeds; startJoining() begins in REJOINING instead
 *   REGISTERED → REGISTERED   a heartbeat is acknowledged in the same epoch
 *   REGISTERED → REJOINING    a heartbeat is acknowledged, but with a higher epoch
 *   REGISTERED → REJOINING    a heartbeat returns not_found with the reason EXPIRED, UNKNOWN or RESET
 *   REJOINING  → REGISTERED   the node registers again, with a new session id (incarnation)
 *   REJOINING  → EPOCH_ENDED  the gateway refuses a member of an earlier epoch; the loop stops
 *   REGISTERED → REPLACED     a heartbeat returns not_found with the reason REPLACED; the loop stops,
 *                             unless the session is exclusive and registers again instead
 *   REGISTERED → EVICTED      a heartbeat returns not_found with the reason REMOVED; the loop stops
 *   (any)      → EVICTED      the gateway refuses the node's current certificate as revoked; the loop stops
 * </pre>
 *
 * <p>{@link #join} runs on the caller's thread. After that, {@link #step} runs only on the session's thread. Each step
 * sends a heartbeat or a registration, and schedules the next step. The other methods may be called from any thread.
 *
 * <p>A change to the node's description is called an update, and is sent as a repeated registration. Only the steps
 * send updates, so that two registrations are never in flight at once. Otherwise, they could carry different
 * incarnations, and the gateway would conclude that another process had replaced the node.
 */
public final class SessionLoop {

    private static final Logger log = LoggerFactory.getLogger(SessionLoop.class);
    private static final Duration MAX_JOIN_BACKOFF = Duration.ofSeconds(5);
    private static final Duration MIN_DEADLINE = Duration.ofSeconds(1);
    private static final Duration MIN_INTERVAL = Duration.ofMillis(20);

    private final ClientContext client;
    private final RetryingCalls calls;
    private final int nodeId;
    private final SessionOptions options;
    private final boolean isLeaderEligible;
    private final Optional<String> run;
    private final DescriptionUpdates updates;
    private final SessionNotifier notifier;
    private final SessionEnds ends;
    private final HeartbeatSender heartbeats;
    private final Incarnations incarnations;
    private final Deregistration deregistration;
    private final SessionScheduler scheduler;
    private final RandomGenerator random;
    private final Backoff backoff;
    private final LongBackoff longBackoff;
    private final ExclusiveClaim claim = new ExclusiveClaim();
    private final AdvertisedAddress address = new AdvertisedAddress();

    private volatile SessionState state = SessionState.REJOINING;
    private volatile @Nullable Registration registration;
    private volatile long memberOfEpoch;
    private volatile long presentedEpoch;
    private volatile boolean isJoining;
    private volatile boolean isUnready;
    private volatile boolean isLockedOut;
    private volatile boolean isAddressLost;
    private volatile Runnable onAddressChange = () -> {};

    /** The {@link SessionScheduler#nanoTime} at which the session began or last recovered from an outage. */
    private volatile long connectedSince;
    /**
     * The earliest time at which the next call may be made, as a {@link SessionScheduler#nanoTime} value. It is set
     * when the gateway requests a retry delay. Guarded by {@code this}.
     */
    private long retryNotBefore;

    /**
     * The revision with the highest epoch that the client has received in any reply since the last heartbeat was
     * scheduled. If a new epoch begins while the session is in the middle of a call, this field reveals it afterwards.
     * Guarded by {@code this}.
     */
    private @Nullable Revision lastSeen;

    /** Whether {@link #sendHeartbeatSoon} was called since the last heartbeat began. */
    private volatile boolean isHeartbeatDue;

    /** Whether the node has registered, but no heartbeat has been acknowledged since. */
    private volatile boolean awaitsFirstHeartbeat;

    public SessionLoop(
            ClientContext client,
            NodeDescription description,
            SessionOptions options,
            SessionListener listener,
            SessionScheduler scheduler,
            RandomGenerator random) {
        this.client = client;
        this.calls = client.calls();
        this.nodeId = client.requireNodeId();
        this.options = options;
        this.isLeaderEligible = description.leaderEligible();
        this.run = description.run();
        this.updates = new DescriptionUpdates(description, scheduler::nanoTime, random);
        this.notifier = new SessionNotifier(nodeId, listener);
        address.isLost(description.host()); // The machine may lose it before the first registration.
        this.heartbeats = new HeartbeatSender(calls, random, this::onStreamBroken);
        this.scheduler = scheduler;
        this.retryNotBefore = scheduler.nanoTime();
        this.random = random;
        this.backoff = new Backoff(random);
        this.longBackoff = new LongBackoff(scheduler, random, calls::credentialStamps);
        this.memberOfEpoch = description.memberOfEpoch();
        this.incarnations = new Incarnations(random);
        this.deregistration = new Deregistration(client, incarnations, isLeaderEligible && !options.hasDisk());
        this.ends = new SessionEnds(client.identity().uri());
    }

    /**
     * Performs the first registration in the background, as a joining node (B3). Retries until the loop is closed.
     *
     * @param onChange runs when the node has registered, when a call fails with a different error than before, and when
     *     the session ends. In each case, it runs before the listener is notified.
     */
    public void startJoining(Runnable onChange) {
        notifier.onChange(onChange);
        isJoining = true;
        scheduleStep(Duration.ZERO);
    }

    /** Performs the first registration, retrying for up to {@code timeout}, and then schedules the first heartbeat. */
    public void join(Duration timeout) {
        long start = scheduler.nanoTime();
        while (true) {
            Duration remaining = timeout.minusNanos(scheduler.nanoTime() - start);
            try {
                // Allow at least MIN_DEADLINE even if the timeout has almost elapsed, so that the last attempt reports
                // the real error instead of just timing out.
                Duration limit = remaining.compareTo(MIN_DEADLINE) > 0 ? remaining : MIN_DEADLINE;
                onRegistered(attemptRegistration(limit, updates.latest()));
                return;
            } catch (GatewayException e) {
                Duration pause = backoff.next(e, MAX_JOIN_BACKOFF);
                remaining = timeout.minusNanos(scheduler.nanoTime() - start);
                if (!e.isTransient() || pause.compareTo(remaining) >= 0) {
                    throw e;
                }
                log.info("Node {} could not register; retrying in {} ms: {}", nodeId, pause.toMillis(), e.getMessage());
                try {
                    scheduler.sleep(pause);
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    throw e;
                }
            }
        }
    }

    /**
     * Sends one heartbeat or registration and schedules the next step. Never throws, because an exception would leave
     * no step scheduled and silently stop the heartbeats.
     */
    void step() {
        if (state.isTerminal()) {
            return;
        }
        // Record the state of the credential files before the call, not after it. If the call fails, the listener may
        // repair the files from its callback. longBackoff then sees that the files differ from the recorded state, and
        // retries early.
        List<String> stamps = calls.credentialStamps();
        try {
            notifier.warnIfExpiring(calls.credentials());
            checkAddress();
            if (state == SessionState.REGISTERED) {
                sendHeartbeat();
            } else if (!state.isTerminal()) {
                rejoin();
            }
        } catch (GatewayException e) {
            if (e.hasReason("EPOCH_ENDED")) {
                endWithEpoch();
            } else if (isRevoked(e, stamps)) {
                log.error("Node {} was revoked: {}", nodeId, e.getMessage());
                isLockedOut = true;
                end(SessionState.EVICTED);
            } else if (!state.isTerminal()) {
                notifier.recordFailure(e);
                applyRetryDelay(e);
                if (Failures.needsIntervention(e)) {
                    Duration maxDelay = latest().map(known -> LongBackoff.maxDelay(known.nodeTimeout()))
                            .orElse(LongBackoff.MAX_DELAY);
                    longBackoff.schedule(maxDelay, e, stamps, this::step);
                } else {
                    scheduleStep(backoff.next(e, interval()));
                }
            }
        } catch (Throwable e) { // The application's interceptors can throw anything.
            if (!state.isTerminal()) {
                log.error("Unexpected error in the session of node {}; the session continues", nodeId, e);
                scheduleStep(interval());
            }
        }
    }

    /**
     * Publishes the loss or the return of the node's address. The check concerns the address that the gateway lists, so
     * after an update, the loss lasts until the gateway has accepted the new address.
     */
    private void checkAddress() {
        String host = updates.accepted().host();
        if (address.isLost(host) == isAddressLost) {
            return;
        }
        isAddressLost = !isAddressLost;
        updates.setAddressLoss(isAddressLost ? AdvertisedAddress.describeLoss(host) : "");
        onAddressChange.run();
        if (isAddressLost) {
            notifier.addressLost(host);
        } else {
            log.info("Node {} advertises an address of this machine again: {}", nodeId, host);
        }
    }

    /** Sets an action that runs on the session's thread whenever {@link #isAddressLost} has changed. */
    void onAddressChange(Runnable action) {
        onAddressChange = action;
    }

    boolean isAddressLost() {
        return isAddressLost;
    }

    /**
     * Returns whether the call failed because the node was revoked, so that the session must end. Even after such a
     * failure, the result is false in two cases:
     *
     * <ul>
     *   <li>The node has never registered or been a member. The caller that waits for the registration receives the
     *       refusal as an exception instead.
     *   <li>The credential files changed during the call, so the revocation may concern only the previous certificate.
     * </ul>
     */
    private boolean isRevoked(GatewayException failure, List<String> stampsBeforeCall) {
        return failure.hasReason(Failures.REVOKED)
                && (registration != null || memberOfEpoch != 0)
                && stampsBeforeCall.equals(calls.credentialStamps());
    }

    /**
     * Schedules {@link #step} to run after {@code delay}. If the gateway has requested a retry delay that ends later,
     * the step runs when that delay ends.
     */
    private synchronized void scheduleStep(Duration delay) {
        Duration retryDelay = Duration.ofNanos(retryNotBefore - scheduler.nanoTime());
        scheduler.schedule(retryDelay.compareTo(delay) > 0 ? retryDelay : delay, this::step);
    }

    private synchronized void applyRetryDelay(GatewayException refusal) {
        long until = scheduler.nanoTime() + Failures.retryAfterOrZero(refusal).toNanos();
        if (until - retryNotBefore > 0) { // Only extend the wait, never shorten it.
            retryNotBefore = until;
        }
    }

    /**
     * Called with the revision of every response that the client receives. If the revision's epoch is higher than the
     * session's epoch, the session must register again (guarantee B5). In that case, this method schedules a heartbeat,
     * whose response triggers the new registration. The heartbeat is sent immediately, unless the gateway has requested
     * a retry delay. May be called from any thread.
     */
    public void onRevision(Revision revision) {
        synchronized (this) {
            Revision seen = lastSeen;
            if (seen == null
                    || revision.epoch() > seen.epoch()
                    || !revision.registryId().equals(seen.registryId())) {
                lastSeen = revision;
            }
        }
        Registration latest = registration;
        if (state == SessionState.REGISTERED && latest != null && revision.epoch() > latest.epoch()) {
            scheduleStep(Duration.ZERO);
        }
    }

    /** Sends the next heartbeat now instead of at the end of the interval. May be called from any thread. */
    public synchronized void sendHeartbeatSoon() {
        if (state == SessionState.REGISTERED) {
            isHeartbeatDue = true;
            scheduleStep(Duration.ZERO);
        }
    }

    /**
     * Handles a broken heartbeat stream by scheduling the next heartbeat early. That heartbeat opens a new stream. May
     * be called from any thread.
     */
    private void onStreamBroken(GatewayException cause, Duration pause) {
        if (state == SessionState.REGISTERED) {
            applyRetryDelay(cause);
            scheduleStep(pause.compareTo(interval()) < 0 ? pause : interval());
        }
    }

    private void sendHeartbeat() {
        isHeartbeatDue = false;
        // Let this heartbeat carry the update check if the next one could be too late for it.
        Optional<DueCheck> check = client.updateChecks().within(HeartbeatGrid.maxDelay(interval()));
        HeartbeatRequest.Builder request = heartbeatRequest();
        check.ifPresent(due -> due.addTo(request));
        HeartbeatResponse reply = heartbeats.send(request.build(), deadline());
        recordResponse();
        Registration latest = Replies.withTiming(current(), reply);
        registration = latest;
        if (!reply.getStatus().equals("acknowledged")) {
            handleNotFound(reply);
        } else if (reply.getEpoch() > latest.epoch()) {
            presentedEpoch = 0;
            registerAgain();
        } else {
            awaitsFirstHeartbeat = false;
            check.ifPresent(sent -> sent.answerWith(reply));
            updates.onHeartbeat(Replies.revision(reply), latest.revision());
            if (updates.dueIn().filter(Duration::isZero).isPresent()) {
                sendUpdate();
            }
            scheduleHeartbeat();
        }
    }

    /** Replaces the node's description in the background. */
    public void update(NodeDescription description) {
        if (state.isTerminal()) {
            throw new IllegalStateException(describeEnd());
        }
        if (description.run().isPresent() && !description.run().equals(run)) {
            throw new IllegalArgumentException("an update cannot change the run; close the member, and join again");
        }
        if (updates.set(description) && outage().isEmpty()) { // An update must not shorten the backoff of an outage.
            sendHeartbeatSoon();
        }
    }

    /** Publishes in the background why the member is unready. An empty reason removes the previous one. */
    void setUnreadyReason(String reason) {
        if (updates.setUnreadyReason(reason) && outage().isEmpty()) {
            sendHeartbeatSoon();
        }
    }

    /**
     * Checks a view from a watch for a new epoch (see {@link #onRevision}), and for an outdated description of this
     * node. The gateway can list an outdated description after it was restored from a backup, or after an old update
     * arrived late. If it does, the session sends the current description again.
     */
    public void onView(ClusterView view) {
        onRevision(view.revision());
        Registration latest = registration;
        Node entry = view.find(nodeId).orElse(null);
        if (latest == null || entry == null || entry.incarnation() != latest.incarnation()) {
            return;
        }
        if (updates.onListed(entry, view.revision(), latest.revision())) {
            sendHeartbeatSoon();
        }
    }

    /**
     * Sends the pending update. A failure is only logged, because the next heartbeat detects an outage or the end of
     * the session.
     */
    private void sendUpdate() {
        // The gateway treats a broken heartbeat stream as a sign of a crash only if the latest lease renewal came
        // through that stream. The update renews the lease too, but through a unary call. Send a heartbeat on the
        // stream right after the update, so that the gateway can detect a crash again.
        isHeartbeatDue = true;
        try {
            Registration updated = sendRegistration(deadline(), updates.latest());
            if (updated.epoch() == current().epoch()
                    && updated.revision()
                            .registryId()
                            .equals(current().revision().registryId())) {
                registration = updated;
            } else if (updated.bootstrap() || !hasEpochEnded(updated.revision())) {
                // The epoch or the registry has changed, so the gateway treated this update as a new registration. The
                // listener must be told of that, so make the next call of step() register again and notify it. Keep the
                // incarnation, because the gateway may just have given it the bootstrap grant.
                transitionTo(SessionState.REJOINING);
            }
        } catch (GatewayException e) {
            log.debug("The update of node {} failed: {}", nodeId, e.getMessage());
        }
    }

    /**
     * Returns whether {@code revision} shows that the epoch in which the session registered has ended, for example
     * because the namespace was reset. That is the case if the revision has the same registry id as the registration,
     * but a higher epoch.
     */
    private boolean hasEpochEnded(Revision revision) {
        Registration latest = registration;
        return latest != null
                && revision.registryId().equals(latest.revision().registryId())
                && revision.epoch() > latest.epoch();
    }

    private void handleNotFound(HeartbeatResponse reply) {
        switch (reply.getEnded()) {
            case SESSION_END_REPLACED -> {
                if (options.isExclusive()) {
                    registerAgain();
                } else {
                    end(SessionState.REPLACED);
                }
            }
            case SESSION_END_REMOVED -> end(SessionState.EVICTED);
            // RESET means that the node's cluster is no longer the current one. A member must then stop instead of
            // registering again. The gateway would not always refuse that registration, because it also answers RESET
            // when it cancels a bootstrap grant without changing the epoch.
            case SESSION_END_RESET -> {
                if (memberOfEpoch != 0) {
                    end(SessionState.EPOCH_ENDED);
                } else {
                    presentedEpoch = 0;
                    registerAgain();
                }
            }
            default -> {
                notifier.leaseLost();
                registerAgain();
            }
        }
    }

    /**
     * Starts a new incarnation. The method is synchronized so that {@link #markReady} cannot apply the old session's
     * ready report to the new one.
     */
    private synchronized void beginSession() {
        incarnations.advance();
    }

    private void registerAgain() {
        beginSession();
        if (transitionTo(SessionState.REJOINING)) {
            log.info("The registration of node {} is no longer valid; registering again", nodeId);
            rejoin();
        }
    }

    /**
     * Registers again. If the gateway refuses the latest description, the node registers with the last accepted one
     * instead, so that an invalid update does not keep the node out of the node list.
     */
    private void rejoin() {
        NodeDescription attempted = updates.latest();
        try {
            onRegistered(attemptRegistration(deadline(), attempted));
        } catch (GatewayException e) {
            if (!Failures.refusesDescription(e) || attempted.equals(updates.accepted())) {
                throw e;
            }
            onRegistered(attemptRegistration(deadline(), updates.accepted()));
        }
    }

    private Registration attemptRegistration(Duration timeout, NodeDescription details) {
        try {
            return sendRegistration(timeout, details);
        } catch (GatewayException e) {
            if (Failures.hasCode(e, Status.Code.FAILED_PRECONDITION)
                    && !ExclusiveClaim.isRefusedBy(e)
                    && !e.hasReason("EPOCH_ENDED")
                    && !Failures.needsIntervention(e)) {
                return resolveInDoubt(e, timeout, details);
            }
            throw e;
        }
    }

    /**
     * Ends the session after the gateway has refused this member because its epoch has ended (B7). Deregisters first,
     * so that the node's entry from that epoch does not remain in the node list.
     */
    private void endWithEpoch() {
        Registration latest = registration;
        if (latest != null) {
            deregistration.sendOnce(latest.incarnation());
        }
        end(SessionState.EPOCH_ENDED);
    }

    private Registration sendRegistration(Duration timeout, NodeDescription details) {
        RegisterNodeRequest request = registrationRequest(details);
        try {
            RegisterNodeResponse reply = calls.call(GatewayServiceGrpc.getRegisterNodeMethod(), request, timeout);
            updates.onAccepted(details);
            claim.onAccepted();
            return Replies.registration(request.getIncarnation(), reply);
        } catch (GatewayException e) {
            claim.onFailure(e, scheduler.nanoTime());
            if (updates.onFailure(details, e, interval())) {
                notifier.updateRefused(e);
            }
            throw e;
        }
    }

    /**
     * Handles the gateway's refusal of a retried registration. The refusal means that an earlier attempt succeeded but
     * its response was lost, and that the resulting session (incarnation) has since ended.
     *
     * <p>This method sends a heartbeat to find out why that session ended. If the node was replaced or removed, the
     * loop stops, because registering again would evict the newer process or undo the removal. If the session ended for
     * any other reason, the node registers with a new incarnation.
     */
    private Registration resolveInDoubt(GatewayException refusal, Duration timeout, NodeDescription details) {
        HeartbeatResponse reply = calls.call(
                GatewayServiceGrpc.getHeartbeatMethod(), heartbeatRequest().build(), deadline());
        SessionEnd cause = reply.getEnded();
        if ((cause == SessionEnd.SESSION_END_REPLACED && !options.isExclusive())
                || cause == SessionEnd.SESSION_END_REMOVED
                || (cause == SessionEnd.SESSION_END_RESET && memberOfEpoch != 0)) {
            handleNotFound(reply);
            throw refusal;
        }
        beginSession();
        return sendRegistration(timeout, details);
    }

    private RegisterNodeRequest registrationRequest(NodeDescription details) {
        boolean joining = isJoining;
        RegisterNodeRequest.Builder request = RegisterNodeRequest.newBuilder();
        if (!options.needsNodeList()) {
            request.setNodesLimit(0);
        }
        LocalProcesses.own().ifPresent(request::setProcess);
        return request.setNodeId(nodeId)
                .setIpAddress(details.host())
                .setPort(details.port())
                .addAllCapabilities(details.capabilities())
                .putAllMetadata(details.metadata())
                .setIncarnation(incarnations.current())
                .setMemberOfEpoch(isMember() ? memberOfEpoch : presentedEpoch)
                .setJoining(joining)
                .setUnready(isUnready && !joining)
                .setLeaderIneligible(!isLeaderEligible)
                .setRun(run.orElse(""))
                .setHasDisk(options.hasDisk())
                .setExclusive(options.isExclusive())
                .setWaitedMs(claim.waitedMillis(scheduler.nanoTime()))
                .setClientVersion(Version.current())
                .build();
    }

    private HeartbeatRequest.Builder heartbeatRequest() {
        return HeartbeatRequest.newBuilder().setNodeId(nodeId).setIncarnation(incarnations.current());
    }

    private void onRegistered(Registration newRegistration) {
        connectedSince = scheduler.nanoTime();
        if (!isJoining || hasEpochEnded(newRegistration.revision())) {
            incarnations.forgetEarlier();
        }
        registration = newRegistration;
        presentedEpoch = 0;
        if (!transitionTo(SessionState.REGISTERED)) {
            return;
        }
        recordResponse();
        notifier.registered(newRegistration);
        // Send the first heartbeat at once, because it opens the stream by which the gateway detects a crash. However,
        // wait one interval if the previous session ended before any heartbeat was acknowledged. That happens if the
        // node alternates between two gateways with different registries. Without the wait, the node would register and
        // lose its session in a busy loop.
        if (!awaitsFirstHeartbeat) {
            isHeartbeatDue = true;
        }
        awaitsFirstHeartbeat = true;
        scheduleHeartbeat();
    }

    /**
     * Schedules the next heartbeat, normally after one interval. The heartbeat is sent at once if
     * {@link #sendHeartbeatSoon} was called, or a reply showed a higher epoch, while the previous heartbeat or
     * registration was in progress.
     */
    private synchronized void scheduleHeartbeat() {
        Revision seen = lastSeen;
        lastSeen = null;
        Duration delay = isHeartbeatDue || (seen != null && hasEpochEnded(seen))
                ? Duration.ZERO
                : HeartbeatGrid.delay(interval(), Instant.now(), random);
        scheduleStep(updates.dueIn().filter(due -> due.compareTo(delay) < 0).orElse(delay));
    }

    private void end(SessionState finalState) {
        if (transitionTo(finalState)) {
            scheduler.close();
            heartbeats.close();
            notifier.sessionEnded(finalState, ends.cause(finalState));
        }
    }

    private void recordResponse() {
        if (outage().isPresent()) {
            connectedSince = scheduler.nanoTime();
        }
        backoff.reset();
        notifier.recordResponse();
    }

    private synchronized boolean transitionTo(SessionState next) {
        if (state.isTerminal()) {
            return false;
        }
        state = next;
        if (next.isTerminal()) {
            ends.close();
        }
        return true;
    }

    /**
     * Stops the loop. Returns true if the session was still active, in which case the caller must deregister the node,
     * or false if the session had already ended.
     */
    public boolean close() {
        boolean wasOpen = transitionTo(SessionState.CLOSED);
        scheduler.close();
        return wasOpen;
    }

    /** Stops the loop, and reports the close to the gateway; see {@link Deregistration}. Never throws. */
    public void closeAndLeave() {
        closeAndLeave(RemoveNodeRequest.newBuilder());
    }

    /** Like {@link #closeAndLeave()}, with a request whose fields state why the node leaves. */
    void closeAndLeave(RemoveNodeRequest.Builder removal) {
        if (!removal.getRetire() && removal.getFailure().isEmpty()) {
            removal.setFailure(client.failure().isEmpty() ? Crashes.uncaught() : client.failure());
        }
        if (!removal.getFailure().isEmpty() && updates.dueIn().isPresent()) {
            NodeDescription last = updates.latest();
            removal.setLastUpdate(NodeUpdate.newBuilder()
                    .setIpAddress(last.host())
                    .setPort(last.port())
                    .addAllCapabilities(last.capabilities())
                    .putAllMetadata(last.metadata()));
        }
        if (close()) {
            // If the heartbeat stream were closed first, the gateway would suspect that the node had failed.
            deregistration.send(removal.build(), registration);
            heartbeats.close();
        } else if (state == SessionState.REPLACED && registration != null) {
            // The replacing node may be waiting for this process, whose server could have been running until now.
            deregistration.sendInBackground(removal.build());
        }
    }

    /**
     * Records that the node is a ready member of the given epoch. Later registrations present that epoch to the
     * gateway. Returns false and changes nothing if the session that reported ready is no longer the current one.
     */
    public synchronized boolean markReady(long reportingIncarnation, long epoch) {
        if (incarnations.current() != reportingIncarnation) {
            return false;
        }
        incarnations.forgetEarlier();
        memberOfEpoch = epoch;
        isJoining = false;
        return true;
    }

    /** Records whether the member is unready, which its later registrations then tell the gateway (B9). */
    void setUnready(boolean value) {
        isUnready = value;
    }

    boolean isUnready() {
        return isUnready;
    }

    public void setMemberOfEpoch(long epoch) {
        memberOfEpoch = epoch;
    }

    /**
     * Makes the node present an epoch until it has registered again. Unlike a member, it still follows its namespace
     * into a new epoch.
     */
    void presentEpoch(long epoch) {
        presentedEpoch = epoch;
    }

    boolean isMember() {
        return memberOfEpoch != 0;
    }

    /** Returns the object that tracks whether another process is already registered as this node. */
    public ExclusiveClaim claim() {
        return claim;
    }

    /** Returns whether the session has ended because the node's key was revoked or replaced. */
    public boolean isLockedOut() {
        return isLockedOut;
    }

    boolean hasDisk() {
        return options.hasDisk();
    }

    /** Returns how long the session has been registered without a failed heartbeat. */
    public Duration connectedFor() {
        return state() == SessionState.REGISTERED
                ? Duration.ofNanos(scheduler.nanoTime() - connectedSince)
                : Duration.ZERO;
    }

    public SessionState state() {
        SessionState current = state;
        return current == SessionState.REGISTERED && disconnectedSince().isPresent()
                ? SessionState.DISCONNECTED
                : current;
    }

    /** Returns the message for a session that is in a terminal state. */
    public String describeEnd() {
        return "the session of node " + nodeId + " has ended with state " + state + ends.cause(state);
    }

    /** Returns the time at which the current outage began, or empty if no outage has been detected. */
    public Optional<Instant> disconnectedSince() {
        return notifier.outageStart();
    }

    /** Returns the cause of the current outage, or empty if no outage has been detected. */
    public Optional<GatewayException> outage() {
        return notifier.outage();
    }

    /** Returns the cause of the current outage, unless a gateway has refused credentials that may be renewed. */
    public Optional<GatewayException> outageUnlessRenewing() {
        return outage().filter(_ -> !calls.isRefusalUndecided());
    }

    public long incarnation() {
        return incarnations.current();
    }

    /** Returns the description that the gateway has accepted last. */
    NodeDescription listedDescription() {
        return updates.accepted();
    }

    /**
     * Returns the most recent successful registration. During re-registration, this is still the previous registration.
     */
    public Registration current() {
        return Objects.requireNonNull(registration, "not registered yet");
    }

    /** Like {@link #current}, but returns empty before the first registration. */
    public Optional<Registration> latest() {
        return Optional.ofNullable(registration);
    }

    Duration interval() {
        Registration latest = registration;
        Duration requested = latest == null ? MAX_JOIN_BACKOFF : latest.heartbeatInterval();
        return requested.compareTo(MIN_INTERVAL) > 0 ? requested : MIN_INTERVAL;
    }

    /**
     * Returns the timeout for a heartbeat or re-registration: one heartbeat interval, but at least one second. After a
     * whole interval without a response, retrying is better than waiting longer.
     */
    private Duration deadline() {
        Duration interval = interval();
        return interval.compareTo(MIN_DEADLINE) > 0 ? interval : MIN_DEADLINE;
    }
}
