package io.rollcall.client.internal.session;

import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.internal.concurrent.Backoff;
import io.rollcall.client.internal.connection.Failures;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Tracks the description that a node must be listed with, and when to send it. Thread-safe. */
final class DescriptionUpdates {
    private final LongSupplier nanoTime;
    private final Backoff backoff;
    private NodeDescription latest;
    private NodeDescription accepted;

    /** Stays true if the application returns to the accepted value, because a failed call may have been applied. */
    private boolean isPending;

    private long notBefore;

    DescriptionUpdates(NodeDescription first, LongSupplier nanoTime, RandomGenerator random) {
        this.nanoTime = nanoTime;
        this.backoff = new Backoff(random);
        this.latest = first;
        this.accepted = first;
        this.notBefore = nanoTime.getAsLong();
    }

    synchronized NodeDescription latest() {
        return latest;
    }

    synchronized NodeDescription accepted() {
        return accepted;
    }

    /** Returns whether an update has become pending. */
    synchronized boolean set(NodeDescription description) {
        latest = description;
        return !description.equals(accepted) && markPending();
    }

    /** Compares the gateway's entry with what it has accepted. Returns whether an update has become pending. */
    synchronized boolean onListed(Node entry) {
        boolean isCurrent = entry.host().equals(accepted.host())
                && entry.port() == accepted.port()
                && Set.copyOf(entry.capabilities()).equals(Set.copyOf(accepted.capabilities()))
                && entry.metadata().equals(accepted.metadata());
        return !isCurrent && markPending();
    }

    private boolean markPending() {
        boolean wasPending = isPending;
        isPending = true;
        return !wasPending;
    }

    /** Returns the time until the pending update may be sent, or empty if there is none. */
    synchronized Optional<Duration> dueIn() {
        return isPending
                ? Optional.of(Duration.ofNanos(Math.max(0, notBefore - nanoTime.getAsLong())))
                : Optional.empty();
    }

    synchronized void onAccepted(NodeDescription sent) {
        accepted = sent;
        isPending = !latest.equals(sent);
        backoff.reset();
    }

    /**
     * Postpones the next attempt. Returns whether the update was discarded because the gateway refused its details. The
     * accepted details are then sent again, unless newer ones are waiting.
     */
    synchronized boolean onFailure(NodeDescription sent, GatewayException failure, Duration maxBackoff) {
        if (isPending) {
            notBefore = nanoTime.getAsLong() + backoff.next(failure, maxBackoff).toNanos();
        }
        boolean isDiscarded = Failures.refusesDescription(failure) && !sent.equals(accepted);
        if (isDiscarded && latest.equals(sent)) {
            latest = accepted;
        }
        return isDiscarded;
    }
}
