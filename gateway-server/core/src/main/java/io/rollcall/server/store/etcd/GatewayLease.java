package io.rollcall.server.store.etcd;

import com.github.benmanes.caffeine.cache.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The etcd lease to which this gateway's keys are attached. One key lists the gateway as running, and the others mark
 * the gateway as the owner of slots (groups of namespaces; see {@link Slots}). The lease is kept alive while the
 * gateway runs, and is replaced if it expires or is revoked.
 *
 * <p>Threading: {@link #tick} must be called from one thread. The other methods may be called from any thread.
 */
final class GatewayLease {
    private static final Logger log = LoggerFactory.getLogger(GatewayLease.class);

    private final Etcd etcd;
    private final SlotRules rules;
    private final Ticker ticker;
    private volatile Granted current;
    private long lastRequestAt;

    /** A single lease that etcd has granted to this gateway. Thread-safe. */
    final class Granted {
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
        long id() {
            return id;
        }

        /**
         * Returns whether this gateway may still acknowledge nodes' heartbeats at the time {@code now}. It may do so
         * only if this etcd lease was renewed recently enough.
         */
        boolean covers(long now) {
            return id != 0 && now - renewedAt < rules.maxAckWindow().toNanos();
        }
    }

    GatewayLease(Etcd etcd, SlotRules rules, Ticker ticker) {
        this.etcd = etcd;
        this.rules = rules;
        this.ticker = ticker;
        this.current = none();
    }

    private Granted none() {
        return new Granted(0, ticker.read());
    }

    Granted current() {
        return current;
    }

    /**
     * Requests a lease if there is none, or sends a keepalive if one is due. Blocks while it calls etcd.
     *
     * @return false if the lease has expired or was revoked, which deleted all of its keys
     */
    boolean tick() throws EtcdException {
        long sent = ticker.read();
        Granted lease = current;
        if (lease.id() == 0) {
            current = new Granted(etcd.grant(rules.ttl().toSeconds()), sent);
        } else if (sent - lastRequestAt < rules.ttl().toNanos() / 3) {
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
    void revoke() throws EtcdException {
        long last = current.id();
        current = none();
        if (last != 0) {
            etcd.revoke(last);
        }
    }
}
