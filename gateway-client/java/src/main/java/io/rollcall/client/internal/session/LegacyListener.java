package io.rollcall.client.internal.session;

import io.rollcall.client.GatewayException;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.client.internal.concurrent.Callbacks;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the session events of a cluster member to the listener of a legacy application. Until the node is ready,
 * registration events are withheld. They can contain a bootstrap grant, and the application could act on it while the
 * gateway can still give the grant to another node (B3). Thread-safe.
 */
final class LegacyListener implements SessionListener {
    private volatile SessionListener target;
    private volatile @Nullable SessionLoop loop;

    /** Null until the node is ready. */
    private volatile @Nullable UnaryOperator<Registration> converter;

    /** The incarnation of the last registration that was passed to the application. Guarded by {@code this}. */
    private long forwardedIncarnation;

    LegacyListener(SessionListener target) {
        this.target = target;
    }

    void setTarget(SessionListener listener) {
        target = listener;
    }

    /**
     * Stores the {@link SessionLoop} of the member that this listener belongs to. {@link LegacyJoin} needs that loop,
     * and gets it through this listener because {@code ClusterMember} does not expose it.
     */
    void attach(SessionLoop memberLoop) {
        loop = memberLoop;
    }

    SessionLoop loop() {
        return Objects.requireNonNull(loop);
    }

    /** Forwards the current registration on this thread, and all later ones. */
    void forwardRegistrations(UnaryOperator<Registration> forApplication) {
        converter = forApplication;
        Registration current = loop().current();
        Callbacks.run("The session listener of node " + current.nodeId(), () -> registered(current));
    }

    @Override
    public void registered(Registration registration) {
        UnaryOperator<Registration> forApplication = converter;
        if (forApplication != null && markForwarded(registration)) {
            target.registered(forApplication.apply(registration));
        }
    }

    /**
     * Records that this session's registration is being passed to the application, and returns false if it already was.
     * Both the thread that joins and the session's thread can deliver the same registration, but the application must
     * see a bootstrap grant only once.
     */
    private synchronized boolean markForwarded(Registration registration) {
        boolean isNew = forwardedIncarnation != registration.incarnation();
        forwardedIncarnation = registration.incarnation();
        return isNew;
    }

    @Override
    public void leaseLost() {
        target.leaseLost();
    }

    @Override
    public void updateRefused(GatewayException cause) {
        target.updateRefused(cause);
    }

    @Override
    public void credentialsExpireSoon(Path file, Instant expiresAt) {
        target.credentialsExpireSoon(file, expiresAt);
    }

    @Override
    public void addressLost(String host) {
        target.addressLost(host);
    }

    @Override
    public void outage(GatewayException cause) {
        target.outage(cause);
    }

    @Override
    public void recovered() {
        target.recovered();
    }

    @Override
    public void replaced() {
        target.replaced();
    }

    @Override
    public void evicted() {
        target.evicted();
    }

    @Override
    public void epochEnded() {
        target.epochEnded();
    }
}
