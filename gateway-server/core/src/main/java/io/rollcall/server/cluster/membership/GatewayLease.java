package io.rollcall.server.cluster.membership;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdException;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The etcd lease to which this gateway's keys are attached. One key lists the gateway as running, and the others mark
 * the gateway as the owner of slots (groups of namespaces). The lease is kept alive while the gateway runs, and is
 * replaced if it expires or is revoked. The gateway uses a lease only after it has attached the {@link GatewayIdLock}
 * to that lease.
 *
 * <p>Threading: {@link #tick} and {@link #renew} must be called from one thread. The other methods may be called from
 * any thread.
 */
public final class GatewayLease {
    private static final Logger log = LoggerFactory.getLogger(GatewayLease.class);

    private final Etcd etcd;
    private final GatewayIdLock idLock;
    private final Duration ttl;
    private final long maxAckWindowNanos;
    private final Ticker ticker;
    private volatile Granted current;
    private volatile boolean isIdInUse;
    private long lastRequestAt;

    /**
     * An etcd lease that this gateway has been granted but does not use, or 0 if there is none. Such a lease is left
     * over if the request to attach the {@link GatewayIdLock} to it got no reply. The request may have succeeded
     * anyway, so the lease must be revoked to free the lock.
     */
    private volatile long unconfirmed;

    /** A single lease that etcd has granted to this gateway. Thread-safe. */
    public final class Granted {
        private final long id;
        /**
         * The send time of the most recent keepalive that etcd acknowledged. etcd restarts the TTL slightly later, when
         * the keepalive arrives, so measuring from the send time never overestimates how long the lease lasts.
         */
        private volatile long renewedAt;

        private Granted(long id, long renewedAt) {
            this.id = id;
            this.renewedAt = renewedAt;
        }

        /** Returns the etcd lease id, or 0 if there is no lease. */
        public long id() {
            return id;
        }

        /**
         * Returns whether this gateway may still acknowledge nodes' heartbeats at the time {@code now}. It may do so
         * only if this etcd lease was renewed recently enough.
         */
        public boolean covers(long now) {
            return id != 0 && now - renewedAt < maxAckWindowNanos;
        }
    }

    /**
     * @param ttl the TTL of the lease; a whole number of seconds
     * @param maxAckWindow how long this gateway may keep acknowledging nodes' heartbeats after a renewal of the lease
     */
    public GatewayLease(Etcd etcd, GatewayIdLock idLock, Duration ttl, Duration maxAckWindow, Ticker ticker) {
        this.etcd = etcd;
        this.idLock = idLock;
        this.ttl = ttl;
        this.maxAckWindowNanos = maxAckWindow.toNanos();
        this.ticker = ticker;
        this.current = none();
    }

    private Granted none() {
        return new Granted(0, ticker.read());
    }

    public Granted current() {
        return current;
    }

    /**
     * Returns whether etcd has acknowledged a keepalive recently, that is, within the lease's TTL plus
     * {@code cluster-grace}.
     */
    public boolean isRenewed() {
        return current.covers(ticker.read());
    }

    /**
     * Returns whether another process took this gateway's id while this gateway had no lease. This gateway gets no new
     * lease until that process has exited.
     */
    public boolean isIdInUse() {
        return isIdInUse;
    }

    /**
     * Acquires the first lease. Call this method at startup, before the store is loaded.
     *
     * @throws IOException if a running process uses this gateway's id; the message explains what to do
     */
    public void acquire() throws IOException {
        do {
            idLock.awaitFree();
        } while (!tryAcquire());
    }

    /**
     * Requests a lease if there is none, or sends a keepalive if one is due. Blocks while it calls etcd.
     *
     * @return false if the lease has expired or was revoked, which deleted all of its keys
     */
    public boolean tick() throws EtcdException {
        if (current.id() != 0) {
            return renew();
        }
        if (!isIdInUse || idLock.isFree()) {
            tryAcquire();
        }
        return true;
    }

    /** Like {@link #tick}, but never requests a new lease. */
    public boolean renew() throws EtcdException {
        long sent = ticker.read();
        Granted lease = current;
        if (lease.id() == 0 || sent - lastRequestAt < ttl.toNanos() / 3) {
            return true;
        }
        if (etcd.keepAlive(lease.id()) <= 0) {
            log.warn("this gateway's etcd lease expired or was revoked");
            current = none();
            return false;
        }
        lease.renewedAt = sent;
        lastRequestAt = sent;
        return true;
    }

    private boolean tryAcquire() throws EtcdException {
        revokeUnconfirmed();
        long sent = ticker.read();
        long id = etcd.grant(ttl.toSeconds());
        unconfirmed = id;
        // idLock.tryAcquire may throw even though etcd has attached the gateway ID lock to the new lease. If isIdInUse
        // were still set, the next tick() would assume that another process holds that lock, and would wait for the
        // lease to expire. Clear the flag first, so that tick() revokes the lease instead.
        isIdInUse = false;
        if (!idLock.tryAcquire(id)) {
            isIdInUse = true;
            revokeUnconfirmed();
            return false;
        }
        unconfirmed = 0;
        lastRequestAt = sent;
        current = new Granted(id, sent);
        return true;
    }

    private void revokeUnconfirmed() throws EtcdException {
        if (unconfirmed != 0) {
            etcd.revoke(unconfirmed);
            unconfirmed = 0;
        }
    }

    /** Revokes the lease, which deletes all of its keys. */
    public void revoke() throws EtcdException {
        long last = current.id();
        current = none();
        if (last != 0) {
            etcd.revoke(last);
        }
    }
}
