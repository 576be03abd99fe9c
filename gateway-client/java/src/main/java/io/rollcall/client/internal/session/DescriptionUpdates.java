package io.rollcall.client.internal.session;

import static io.rollcall.protocol.SupervisorStatus.UNREADY_REASON_KEY;

import io.grpc.Status;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.Revision;
import io.rollcall.client.internal.concurrent.Backoff;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.text.Printable;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the node's latest description (its address, capabilities and metadata) and the one that the gateway last
 * accepted, and decides when to send an update. Thread-safe.
 */
final class DescriptionUpdates {
    private static final Logger log = LoggerFactory.getLogger(DescriptionUpdates.class);

    /**
     * The time between updates once the node has hit a rate limit. Updates then use only half of a node's default write
     * rate, which leaves the rest to its ready and leader reports.
     */
    private static final Duration THROTTLED_INTERVAL = Duration.ofSeconds(2);

    private final LongSupplier nanoTime;
    private final Backoff backoff;
    private NodeDescription latest;
    private NodeDescription accepted;

    /**
     * Whether an update must be sent. It stays true even if the application reverts to the accepted description,
     * because a call that seemed to fail may have changed the gateway's copy.
     */
    private boolean isPending;

    /**
     * Whether the application has ever changed the description. If it has not, the gateway's copy cannot be outdated,
     * even after a restore from a backup, and so never needs to be sent again.
     */
    private boolean hasChanged;

    /** The reason that the application has given for being unready, or empty. */
    private String ownReason = "";

    /** The description of the address's loss, or empty. While it is set, it is published instead of the own reason. */
    private String addressLoss = "";

    private boolean isThrottled;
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

    /**
     * Replaces the description, but keeps the metadata entry that states why the node is unready. Returns true if an
     * update must now be sent and none was pending before.
     */
    synchronized boolean set(NodeDescription description) {
        return replace(withReason(description, latest.metadata().getOrDefault(UNREADY_REASON_KEY, "")));
    }

    /**
     * Sets the metadata entry that states why the node is unready, or removes it if the reason is empty. Returns true
     * if an update must now be sent and none was pending before.
     */
    synchronized boolean setUnreadyReason(String reason) {
        ownReason = Printable.line(reason, Printable.MAX_MESSAGE_LENGTH);
        return publishReason();
    }

    /** Like {@link #setUnreadyReason}, for the loss of the address. An empty text restores the application's reason. */
    synchronized boolean setAddressLoss(String text) {
        addressLoss = text;
        return publishReason();
    }

    private boolean publishReason() {
        return replace(withReason(latest, addressLoss.isEmpty() ? ownReason : addressLoss));
    }

    private static NodeDescription withReason(NodeDescription description, String reason) {
        Map<String, String> metadata = new HashMap<>(description.metadata());
        if (!reason.isEmpty()) {
            metadata.put(UNREADY_REASON_KEY, reason);
            try {
                return description.metadata(metadata);
            } catch (IllegalArgumentException e) {
                log.warn("The metadata has no room for the reason why the node is unready: {}", e.getMessage());
            }
        }
        return metadata.remove(UNREADY_REASON_KEY) == null ? description : description.metadata(metadata);
    }

    private boolean replace(NodeDescription description) {
        if (!isPending && nanoTime.getAsLong() - notBefore > 0) {
            isThrottled = false;
        }
        hasChanged |= !description.equals(latest);
        latest = description;
        return !description.equals(accepted) && markPending();
    }

    /**
     * Schedules the description to be sent again if a heartbeat reply suggests that the gateway has lost the last
     * update, as after a restore from a backup. That is the case if the reply's revision ({@code current}) is older
     * than the revision at which the gateway accepted the update ({@code acceptedAt}), or is from another registry or
     * branch.
     */
    synchronized void onHeartbeat(Revision current, Revision acceptedAt) {
        if (hasChanged && (!isSameHistory(current, acceptedAt) || current.number() < acceptedAt.number())) {
            isPending = true;
            // Throttle the updates. If the node alternates between gateways with different histories, every heartbeat
            // triggers an update and every update a heartbeat, which would be a busy loop.
            isThrottled = true;
        }
    }

    private static boolean isSameHistory(Revision one, Revision other) {
        return one.registryId().equals(other.registryId()) && one.branch() == other.branch();
    }

    /**
     * Compares the node's entry in a watch's view with the description that the gateway last accepted. If they differ,
     * the description must be sent again. Returns true in that case, unless an update was already pending.
     */
    synchronized boolean onListed(Node entry, Revision listedAt, Revision acceptedAt) {
        if (isSameHistory(listedAt, acceptedAt) && listedAt.number() < acceptedAt.number()) {
            return false; // The watch has not received the update yet.
        }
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
        notBefore = nanoTime.getAsLong() + (isThrottled ? THROTTLED_INTERVAL.toNanos() : 0);
        backoff.reset();
    }

    /**
     * Handles a failed update by postponing the next attempt. If the gateway has refused the description itself, for
     * example because its metadata exceeds a quota, the update is discarded, and the method returns true. The node then
     * returns to its last accepted description, unless the application has set a newer one.
     */
    synchronized boolean onFailure(NodeDescription sent, GatewayException failure, Duration maxBackoff) {
        if (isPending) {
            isThrottled |= Failures.hasCode(failure, Status.Code.RESOURCE_EXHAUSTED);
            notBefore = nanoTime.getAsLong() + backoff.next(failure, maxBackoff).toNanos();
        }
        boolean isDiscarded = Failures.refusesDescription(failure) && !sent.equals(accepted);
        if (isDiscarded && latest.equals(sent)) {
            latest = accepted;
        }
        return isDiscarded;
    }
}
