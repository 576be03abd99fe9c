package io.rollcall.server.cluster.membership;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The etcd lease to which this gateway's keys are attached. One key lists the gateway as running, and the others mark
 * the gateway as the owner of slots (groups of namespaces). The lease is kept alive while the gateway runs, and
 * is replaced if it expires or is revoked.
 *
 * <p>Threading: {@link #tick} must be called from one thread. The other methods may be called from any thread.
 */
public final class GatewayLease {
    private static final Logger log = LoggerFactory.getLogger(GatewayLease.class);

    private final Etcd etcd;
    private final Duration ttl;
    private final long maxAckWindowNanos;
    private final Ticker ticker;
    private volatile Granted current;
    private long lastRequestAt;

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
    public GatewayLease(Etcd etcd, Duration ttl, Duration maxAckWindow, Ticker ticker) {
        this.etcd = etcd;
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

    /** Returns whether etcd has acknowledged a keepalive recently (within the lease TTL plus the grace period). */
    public boolean isRenewed() {
        return current.covers(ticker.read());
    }

    /**
     * Requests a lease if there is none, or sends a keepalive if one is due. Blocks while it calls etcd.
     *
     * @return false if the lease has expired or was revoked, which deleted all of its keys
     */
    public boolean tick() throws EtcdException {
        long sent = ticker.read();
        Granted lease = current;
        if (lease.id() == 0) {
            current = new Granted(etcd.grant(ttl.toSeconds()), sent);
        } else if (sent - lastRequestAt < ttl.toNanos() / 3) {
            return true;
        } else if (etcd.keepAlive(lease.id()) > 0) {
            lease.renewedAt = sent;
        } else {
            log.warn("this gateway's etcd lease expired or was revoked");
            current = none();
            return false;
        }
        lastRequestAt = sent;
        return true;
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
