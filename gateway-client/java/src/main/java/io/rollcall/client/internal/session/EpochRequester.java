package io.rollcall.client.internal.session;

import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Registration;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.client.internal.session.MemberProbe.Result;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.MemberProcess;
import io.rollcall.v1.ProbeTarget;
import io.rollcall.v1.RequestEpochRequest;
import io.rollcall.v1.RequestEpochResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the next epoch from the gateway in the background, while a joining node has no member to join (B4). If
 * members have stopped sending heartbeats, this class checks whether their processes still exist on this machine, and
 * whether their addresses still accept TCP connections.
 *
 * <p>Thread-safe; the mutable state is guarded by {@code this}, which is never held during a call.
 */
public final class EpochRequester {

    private static final Logger log = LoggerFactory.getLogger(EpochRequester.class);
    private static final long MIN_PAUSE_MILLIS = 2_000;

    /**
     * The pause between a node's requests for the next epoch grows by this much for each node in the namespace. Even if
     * all nodes are waiting, their requests then use at most a tenth of the namespace's default write rate.
     */
    private static final long PAUSE_MILLIS_PER_NODE = 50;

    private final RetryingCalls calls;
    private final SessionLoop loop;
    private final SessionScheduler scheduler;

    /** Null while the node has no reason to send requests. */
    private @Nullable Wait wait;

    private @Nullable ClusterView view;
    private long pauseMillis;
    private @Nullable RequestEpochResponse response;
    private long respondedAt;

    /**
     * Until this time, this node assumes that the members that stopped sending heartbeats are still running, even if
     * its probes cannot connect to them. Each successful probe sets it to one node timeout in the future, as a
     * {@link SessionScheduler#nanoTime} value. Only the scheduler's tasks use this field.
     */
    private long presumedRunningUntil;

    /**
     * The members that have accepted a probe of this node, but that the gateway does not show as such. Its report may
     * have been lost. Only the scheduler's tasks use this field.
     */
    private final Set<ProbeTarget> unrecorded = new HashSet<>();

    /**
     * The circumstances in which the node waits for the next epoch: its session, and whether the cluster still has a
     * live member. If either changes, the node sends a new request immediately.
     */
    private record Wait(int nodeId, long incarnation, boolean hasLiveMember) {}

    public EpochRequester(RetryingCalls calls, SessionLoop loop, SessionScheduler scheduler) {
        this.calls = calls;
        this.loop = loop;
        this.scheduler = scheduler;
        this.presumedRunningUntil = scheduler.nanoTime();
    }

    public synchronized void onView(ClusterView latest) {
        view = latest;
        pauseMillis = Math.max(
                MIN_PAUSE_MILLIS, PAUSE_MILLIS_PER_NODE * latest.allNodes().size());
    }

    /**
     * Starts or stops requesting the next epoch, depending on whether the node has a member to join. Must be called
     * whenever the session or the view has changed. Never blocks.
     */
    public synchronized void onChange() {
        Registration registration = loop.latest().orElse(null);
        Wait next =
                registration != null && view != null && !loop.isMember() && StartFinder.isStalled(registration, view)
                        ? new Wait(registration.nodeId(), registration.incarnation(), StartFinder.hasLiveMember(view))
                        : null;
        if (!Objects.equals(next, wait)) {
            wait = next;
            response = null;
            scheduleRequest(0);
        }
    }

    /**
     * Returns why the gateway has not opened the next epoch, as text that can follow "The node is waiting for". Returns
     * empty if the gateway has not stated a reason.
     */
    public synchronized Optional<String> describeWait() {
        if (response == null || response.getWaitingFor().isEmpty()) {
            return Optional.empty();
        }
        Duration left = Duration.ofMillis(response.getTimeLeftMs()).minusNanos(scheduler.nanoTime() - respondedAt);
        String time = left.toMillis() > 0 ? " (" + (left.toSeconds() + 1) + " s left)" : "";
        return Optional.of(response.getWaitingFor() + time + "; " + response.getRemedy());
    }

    private synchronized void scheduleRequest(long delayMillis) {
        Wait current = wait;
        scheduler.schedule(Duration.ofMillis(delayMillis), () -> {
            if (current != null && !loop.state().isTerminal()) {
                onResponse(current, tryRequest(current));
            }
        });
    }

    private synchronized void onResponse(Wait requested, RequestEpochResponse reply) {
        if (requested.equals(wait)) {
            response = reply;
            respondedAt = scheduler.nanoTime();
            scheduleRequest(reply.getTimeLeftMs() > 0 ? Math.min(reply.getTimeLeftMs(), pauseMillis) : pauseMillis);
        }
    }

    /** Requests the next epoch. If the call fails, logs the failure and returns an empty response. */
    private RequestEpochResponse tryRequest(Wait current) {
        try {
            return request(current);
        } catch (GatewayException | InterruptedException e) { // Only close() interrupts this thread.
            log.debug("Node {} could not request the next epoch: {}", current.nodeId(), e.getMessage());
        } catch (Throwable e) { // The application's interceptors can throw anything.
            if (!loop.state().isTerminal()) {
                log.error("Node {} could not request the next epoch; retrying", current.nodeId(), e);
            }
        }
        return RequestEpochResponse.getDefaultInstance();
    }

    private RequestEpochResponse request(Wait current) throws InterruptedException, ExecutionException {
        RequestEpochResponse reply = send(current, RequestEpochRequest.newBuilder());
        Map<Boolean, List<MemberProcess>> byEnd =
                reply.getToCheckList().stream().collect(Collectors.partitioningBy(LocalProcesses::hasEnded));
        List<MemberProcess> killed = byEnd.getOrDefault(true, List.of());
        List<MemberProcess> alive = byEnd.getOrDefault(false, List.of());
        if (!killed.isEmpty()) {
            reply = send(current, RequestEpochRequest.newBuilder().addAllKilled(killed));
        }
        if (!alive.isEmpty() && !reply.getWaitingFor().isEmpty()) {
            return waitingFor(reply, alive.getFirst());
        }
        return probe(current, reply);
    }

    private RequestEpochResponse probe(Wait current, RequestEpochResponse reply)
            throws InterruptedException, ExecutionException {
        if (reply.getToProbeCount() == 0) {
            return reply;
        }
        Map<ProbeTarget, Result> results = MemberProbe.probe(reply.getToProbeList(), loop.listedDescription());
        List<ProbeTarget> own = having(Result.OWN, results);
        List<ProbeTarget> running = having(Result.ACCEPTED, results);
        if (!running.isEmpty()) {
            presumedRunningUntil =
                    scheduler.nanoTime() + loop.current().nodeTimeout().toNanos();
        }
        unrecorded.retainAll(Set.copyOf(reply.getToProbeList()));
        running.stream().filter(member -> !member.getHasAccepted()).forEach(unrecorded::add);
        own.forEach(unrecorded::remove);
        if (!unrecorded.isEmpty() || !own.isEmpty()) {
            RequestEpochResponse next = send(
                    current,
                    RequestEpochRequest.newBuilder().addAllAccepted(unrecorded).addAllOwn(own));
            if (running.isEmpty() && !own.isEmpty() && !listsAny(next, own)) {
                return probe(current, next); // Without those members, the others have a new probe ID.
            }
        }
        if (!running.isEmpty()) {
            return waitingFor(reply, running.getFirst(), ", for as long as %s accepts connections on port %d");
        }
        return proveEnd(current, reply, results);
    }

    private static boolean listsAny(RequestEpochResponse reply, List<ProbeTarget> members) {
        return reply.getToProbeList().stream()
                .anyMatch(listed -> members.stream().anyMatch(member -> member.getNodeId() == listed.getNodeId()));
    }

    /** Reports that no member has accepted its probe, unless one of them may still be running. */
    private RequestEpochResponse proveEnd(Wait current, RequestEpochResponse reply, Map<ProbeTarget, Result> results) {
        // This node's own server shows as much as a refusal does.
        Set<ProbeTarget> refusing = new LinkedHashSet<>(having(Result.REFUSED, results));
        refusing.addAll(having(Result.OWN, results));
        boolean mayBeRunning = false;
        for (ProbeTarget member : results.keySet()) {
            boolean isInDoubt = (member.getHasAccepted() || unrecorded.contains(member)) && !refusing.contains(member);
            if (isInDoubt && !member.getHasExited()) {
                return waitingFor(
                        reply, member, ", or for %s to refuse connections on port %d, where it may be paused");
            }
            mayBeRunning |= isInDoubt || !member.getHasExited();
        }
        // No member accepts connections now, but report that to the gateway only after it has been so for a whole node
        // timeout. If running members are cut off from the gateway for long, this node probes them thousands of times,
        // and one brief network fault must not end their epoch.
        long leftMillis =
                Duration.ofNanos(presumedRunningUntil - scheduler.nanoTime()).toMillis();
        if (mayBeRunning && leftMillis > 0) {
            return waitingFor(reply, reply.getToProbe(0), "").toBuilder()
                    .setTimeLeftMs(leftMillis)
                    .build();
        }
        RequestEpochRequest.Builder proof = RequestEpochRequest.newBuilder().setProbeId(reply.getProbeId());
        refusing.forEach(member -> proof.addRefusingNodeIds(member.getNodeId()));
        return send(current, proof);
    }

    private static List<ProbeTarget> having(Result result, Map<ProbeTarget, Result> results) {
        return results.keySet().stream()
                .filter(member -> results.get(member) == result)
                .toList();
    }

    /** @param condition the rest of the sentence, as a format that may use the member's host and port */
    private static RequestEpochResponse waitingFor(RequestEpochResponse reply, ProbeTarget member, String condition) {
        String event = member.getHasExited()
                ? "the server that node " + member.getNodeId() + " has left behind to stop"
                : "the process that last served as node " + member.getNodeId() + " to reconnect to the gateway";
        return reply.toBuilder()
                .setWaitingFor(event + String.format(Locale.ROOT, condition, member.getHost(), member.getPort()))
                .build();
    }

    private static RequestEpochResponse waitingFor(RequestEpochResponse reply, MemberProcess alive) {
        return reply.toBuilder()
                .setRemedy("if the process of node " + alive.getNodeId() + ", which has PID " + alive.getPid()
                        + " on this machine, is paused or no longer needed, resume it or kill it")
                .build();
    }

    private RequestEpochResponse send(Wait current, RequestEpochRequest.Builder probes) {
        return calls.call(
                GatewayServiceGrpc.getRequestEpochMethod(),
                probes.setNodeId(current.nodeId())
                        .setIncarnation(current.incarnation())
                        .setConnectedMs(loop.connectedFor().toMillis())
                        .build());
    }

    public void close() {
        scheduler.close();
    }
}
