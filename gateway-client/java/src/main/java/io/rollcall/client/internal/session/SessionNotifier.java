package io.rollcall.client.internal.session;

import io.rollcall.client.GatewayException;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.client.SessionState;
import io.rollcall.client.internal.concurrent.Callbacks;
import io.rollcall.client.internal.credentials.Validity;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers events to a session's listener. This class reports each outage only once, and catches any exception that the
 * listener throws. Must be used by one thread at a time.
 */
final class SessionNotifier {

    private static final Logger log = LoggerFactory.getLogger(SessionNotifier.class);

    private final int nodeId;
    private final SessionListener listener;
    /**
     * The error code and reason of the current outage, as last reported to the listener. Used to suppress duplicate
     * reports. Null if there is no outage.
     */
    private @Nullable String reportedOutage;

    private volatile @Nullable Instant outageStart;
    private volatile @Nullable GatewayException outage;
    private volatile Runnable onChange = () -> {};
    private final Set<Validity> warned = new HashSet<>();

    SessionNotifier(int nodeId, SessionListener listener) {
        this.nodeId = nodeId;
        this.listener = listener;
    }

    /**
     * Sets an action that runs whenever the node registers, an outage is reported, or the session ends. The action runs
     * before the listener is notified of the event.
     */
    void onChange(Runnable action) {
        onChange = action;
    }

    void registered(Registration registration) {
        log.info(
                "Node {} registered with the gateway (cluster epoch: {}, chosen as bootstrap node: {})",
                nodeId,
                registration.epoch(),
                registration.bootstrap());
        onChange.run();
        invokeListener(() -> listener.registered(registration));
    }

    void leaseLost() {
        log.warn("Node {} has lost its lease", nodeId);
        invokeListener(listener::leaseLost);
    }

    void updateRefused(GatewayException cause) {
        log.warn("The update of node {} was refused; keeping the previous details: {}", nodeId, cause.getMessage());
        invokeListener(() -> listener.updateRefused(cause));
    }

    /** Warns about credentials that will expire soon, once per credential. */
    void warnIfExpiring(List<Validity> credentials) {
        Instant now = Instant.now();
        for (Validity credential : credentials) {
            if (credential.expiresSoon(now) && warned.add(credential)) {
                log.warn(
                        "{} has not been renewed yet, and is valid only until {}",
                        credential.file(),
                        credential.expiresAt());
                invokeListener(() -> listener.credentialsExpireSoon(credential.file(), credential.expiresAt()));
            }
        }
        warned.retainAll(credentials);
    }

    void addressLost(String host) {
        log.warn("Node {} is unreachable, because {}", nodeId, AdvertisedAddress.describeLoss(host));
        invokeListener(() -> listener.addressLost(host));
    }

    /** Records a response from the gateway, and reports recovery if there was an outage. */
    void recordResponse() {
        if (reportedOutage != null) {
            reportedOutage = null;
            outageStart = null;
            outage = null;
            log.info("Node {} has reconnected to the gateway", nodeId);
            invokeListener(listener::recovered);
        }
    }

    /**
     * Returns the time at which the current outage began, or empty if there is no outage. May be called from any
     * thread.
     */
    Optional<Instant> outageStart() {
        return Optional.ofNullable(outageStart);
    }

    /** Returns the cause of the current outage, or empty if there is no outage. May be called from any thread. */
    Optional<GatewayException> outage() {
        return Optional.ofNullable(outage);
    }

    /** Records a failed or refused call, and reports an outage unless the same error has already been reported. */
    void recordFailure(GatewayException e) {
        String outageKey = e.code() + e.reason().orElse("") + (e.isTransient() ? "" : e.getMessage());
        if (reportedOutage == null) {
            outageStart = Instant.now();
        }
        if (!outageKey.equals(reportedOutage)) {
            reportedOutage = outageKey;
            log.warn("A call from node {} to the gateway failed; retrying: {}", nodeId, e.getMessage());
            outage = e;
            onChange.run();
            invokeListener(() -> listener.outage(e));
        }
    }

    /**
     * Notifies the listener that the session has ended. Not called when the application closes the session.
     */
    void sessionEnded(SessionState finalState, String cause) {
        log.warn("The session of node {} has ended with state {}{}", nodeId, finalState, cause);
        onChange.run();
        invokeListener(
                switch (finalState) {
                    case REPLACED -> listener::replaced;
                    case EPOCH_ENDED -> listener::epochEnded;
                    default -> listener::evicted;
                });
    }

    private void invokeListener(Runnable callback) {
        Callbacks.run("The session listener of node " + nodeId, callback);
    }
}
