package io.rollcall.client.internal.session;

import io.rollcall.client.GatewayException;
import io.rollcall.client.Registration;
import io.rollcall.client.internal.concurrent.Backoff;
import io.rollcall.client.internal.connection.ClientContext;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RemoveNodeRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports to the gateway that the program has closed its session. Until that report has arrived, a waiting node on this
 * machine takes the living process for a paused member, and starts no cluster (B4). If the session may have been such a
 * member, the report is therefore repeated in the background, even after the client was closed.
 *
 * <p>Thread-safe. No method throws.
 */
final class Deregistration {
    private static final Logger log = LoggerFactory.getLogger(Deregistration.class);
    private static final Duration DEADLINE = Duration.ofSeconds(3);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

    private final ClientContext client;
    private final int nodeId;
    private final Incarnations incarnations;
    private final boolean canDelayNextCluster;
    private final AtomicBoolean hasStartedRepeating = new AtomicBoolean();

    private enum Outcome {
        REMOVED,
        NOT_FOUND,
        REFUSED,
        FAILED
    }

    /** @param canDelayNextCluster whether the node is leader-eligible and has no disk */
    Deregistration(ClientContext client, Incarnations incarnations, boolean canDelayNextCluster) {
        this.client = client;
        this.nodeId = client.requireNodeId();
        this.incarnations = incarnations;
        this.canDelayNextCluster = canDelayNextCluster;
    }

    /**
     * Ends the sessions that may still be active, and leaves everything else to the background.
     *
     * @param latest the latest successful registration, or null if there was none
     */
    void send(RemoveNodeRequest removal, @Nullable Registration latest) {
        long current = incarnations.current();
        Outcome outcome = attempt(removal, current);
        if (latest == null || outcome == Outcome.REFUSED) {
            return;
        }
        List<Long> unreported = new ArrayList<>(incarnations.all());
        boolean wasRejoining = latest.incarnation() != current;
        // The removal may have overtaken a registration that was still in flight, so `not_found` is not final then.
        if (outcome == Outcome.REMOVED || (outcome == Outcome.NOT_FOUND && !wasRejoining)) {
            unreported.remove(Long.valueOf(current));
        }
        // If the node was in the middle of registering again, as after a new epoch, the gateway may still list its
        // previous session. End that session too.
        if (wasRejoining && outcome != Outcome.FAILED && attempt(removal, latest.incarnation()) != Outcome.FAILED) {
            unreported.remove(Long.valueOf(latest.incarnation()));
        }
        startRepeating(removal, unreported);
    }

    /** Reports the close of a session that has been replaced, without blocking. */
    void sendInBackground(RemoveNodeRequest removal) {
        startRepeating(removal, incarnations.all());
    }

    /** Removes the entry of a session whose epoch has ended. Nobody waits for that, so one attempt is enough. */
    void sendOnce(long incarnation) {
        attempt(RemoveNodeRequest.getDefaultInstance(), incarnation);
    }

    private Outcome attempt(RemoveNodeRequest removal, long incarnation) {
        // Clear the interrupt flag temporarily, because a pending interrupt would cancel the call immediately.
        boolean interrupted = Thread.interrupted();
        try {
            String status = client.calls()
                    .call(GatewayServiceGrpc.getRemoveNodeMethod(), naming(incarnation, removal), DEADLINE)
                    .getStatus();
            return status.equals("removed") ? Outcome.REMOVED : Outcome.NOT_FOUND;
        } catch (Throwable e) { // The application's interceptors can throw anything.
            log.warn(
                    "Node {} could not deregister, so it may stay registered until its lease expires: {}",
                    nodeId,
                    e.getMessage());
            return e instanceof GatewayException failure && isFinal(failure) ? Outcome.REFUSED : Outcome.FAILED;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private RemoveNodeRequest naming(long incarnation, RemoveNodeRequest removal) {
        return removal.toBuilder().setNodeId(nodeId).setIncarnation(incarnation).build();
    }

    /** A call that was canceled or broken in transit is not transient either, but its failure states no reason. */
    private static boolean isFinal(GatewayException failure) {
        return Failures.needsIntervention(failure)
                || (!failure.isTransient() && failure.reason().isPresent());
    }

    private void startRepeating(RemoveNodeRequest removal, List<Long> unreported) {
        if (!canDelayNextCluster || unreported.isEmpty() || hasStartedRepeating.getAndSet(true)) {
            return;
        }
        try {
            client.backgroundCalls().start("rollcall-deregister-" + nodeId, () -> repeat(removal, unreported));
        } catch (OutOfMemoryError e) {
            giveUp(e);
        }
    }

    private void repeat(RemoveNodeRequest removal, List<Long> incarnationsToEnd) {
        List<Long> unreported = new ArrayList<>(incarnationsToEnd);
        Backoff backoff = new Backoff(new SecureRandom());
        try {
            // A program that exits right after the close needs no report, because a waiting node finds it gone.
            Thread.sleep(backoff.next(MAX_BACKOFF));
            while (!unreported.isEmpty() && !Crashes.isShuttingDown()) {
                try {
                    client.backgroundCalls()
                            .call(GatewayServiceGrpc.getRemoveNodeMethod(), naming(unreported.getFirst(), removal));
                    unreported.removeFirst();
                } catch (GatewayException e) {
                    if (isFinal(e) || client.backgroundCalls().areCredentialsGone()) {
                        throw e;
                    }
                    log.debug("Node {} could not deregister; retrying: {}", nodeId, e.getMessage());
                    Thread.sleep(backoff.next(e, MAX_BACKOFF));
                }
            }
        } catch (Throwable e) { // The application's interceptors can throw anything.
            giveUp(e);
        }
    }

    private void giveUp(Throwable cause) {
        log.warn(
                "Node {} no longer tries to deregister, so the next cluster may wait until this process exits: {}",
                nodeId,
                cause.toString());
    }
}
