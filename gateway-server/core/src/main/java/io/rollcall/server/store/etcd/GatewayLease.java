package io.rollcall.server.store.etcd;

import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lease in etcd with which this gateway's keys end: what it says of itself, and its claims of {@link Slots}. It is kept
 * alive while the gateway runs, and replaced if etcd has ended it.
 *
 * <p>Threads: {@link #tick} on one, the rest on any.
 */
final class GatewayLease {
    private static final Logger log = LoggerFactory.getLogger(GatewayLease.class);

    private final Etcd etcd;
    private final SlotRules rules;
    private final LongSupplier nanos;
    private volatile Granted present;
    private long triedAt;

    /** One lease. Thread-safe. */
    final class Granted {
        private final long id;
        /** When the last sign of life was sent that etcd has answered: it counts from later. */
        private volatile long keptAt;

        private Granted(long id, long keptAt) {
            this.id = id;
            this.keptAt = keptAt;
        }

        /** Returns its number in etcd; 0: there is none. */
        long id() {
            return id;
        }

        /** Returns whether a heartbeat that arrives now may be acknowledged by a claim under this lease. */
        boolean covers(long now) {
            return id != 0 && now - keptAt < rules.longestCover().toNanos();
        }
    }

    /** @param nanos the monotonic clock */
    GatewayLease(Etcd etcd, SlotRules rules, LongSupplier nanos) {
        this.etcd = etcd;
        this.rules = rules;
        this.nanos = nanos;
        this.present = none();
    }

    private Granted none() {
        return new Granted(0, nanos.getAsLong());
    }

    Granted present() {
        return present;
    }

    /**
     * Asks for a lease or keeps the present one alive, if it is time. Waits for etcd.
     *
     * @return false: the one before has ended, and all keys with it
     */
    boolean tick() throws EtcdException {
        long sent = nanos.getAsLong();
        Granted kept = present;
        if (kept.id() == 0) {
            present = new Granted(etcd.grant(rules.ttl().toSeconds()), sent);
        } else if (sent - triedAt < rules.ttl().toNanos() / 3) {
            return true;
        } else if (etcd.keepAlive(kept.id()) > 0) {
            kept.keptAt = sent;
        } else {
            log.warn("etcd has ended this gateway's lease");
            present = none();
            return false;
        }
        triedAt = sent;
        return true;
    }

    /** Ends the lease, and all keys with it. */
    void end() throws EtcdException {
        long last = present.id();
        present = none();
        if (last != 0) {
            etcd.revoke(last);
        }
    }
}
