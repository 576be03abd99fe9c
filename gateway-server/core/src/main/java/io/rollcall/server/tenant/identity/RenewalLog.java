package io.rollcall.server.tenant.identity;

import com.google.common.collect.Comparators;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the time of each identity's last renewal. The exact time is kept in memory, and is copied to the identity's
 * stored record in the background, so that renewals continue while the store is down. Each record is updated at most
 * every ten minutes. The exception is a renewal by a different CA than the previous one, which is stored without that
 * delay. Thread-safe.
 */
public final class RenewalLog {
    private static final Logger log = LoggerFactory.getLogger(RenewalLog.class);
    private static final Duration WRITE_INTERVAL = Duration.ofMinutes(10);

    private final Identities identities;
    private final Instant restoredAt;
    private final Map<String, EnrolledIdentity> latest = new ConcurrentHashMap<>();
    private final Set<String> unwritten = ConcurrentHashMap.newKeySet();

    /**
     * @param restoredAt the time at which the store was last restored from a backup. Renewals between the backup and
     *     that time are unknown
     */
    public RenewalLog(Identities identities, Instant restoredAt) {
        this.restoredAt = restoredAt;
        this.identities = identities;
    }

    Instant restoredAt() {
        return restoredAt;
    }

    /** Records that a CA has just signed credentials for the stored identity. Never blocks. */
    public void renewed(EnrolledIdentity stored, Instant now, int authority) {
        EnrolledIdentity renewed = stored.renewed(now, authority);
        latest.put(key(stored), renewed);
        if (needsWrite(stored, renewed)) {
            unwritten.add(key(stored));
        }
    }

    /**
     * Returns the identity with the time of its last renewal at this gateway, if that is later than the stored time.
     */
    public EnrolledIdentity withLastRenewal(EnrolledIdentity stored) {
        EnrolledIdentity seen = latest.get(key(stored));
        return seen != null
                        && seen.key().equals(stored.key())
                        && seen.renewedAt().isAfter(stored.renewedAt())
                ? stored.renewed(seen.renewedAt(), seen.authority())
                : stored;
    }

    /** Returns the time by which the identity's certificates have expired, whichever gateway issued them. */
    Instant lastExpiry(ManagedNamespace namespace, EnrolledIdentity stored) {
        return lastExpiry(namespace, stored, withLastRenewal(stored).renewedAt().plus(WRITE_INTERVAL));
    }

    /**
     * Returns the time by which all of the identity's certificates have expired, given that it last renewed no later
     * than {@code renewedBy}. If the store was restored from a backup after that time, the records of later renewals
     * may have been lost. The identity is then assumed to have renewed just before the restore.
     */
    public Instant lastExpiry(ManagedNamespace namespace, EnrolledIdentity identity, Instant renewedBy) {
        return identity.lastExpiryIn(namespace, Comparators.max(renewedBy, restoredAt));
    }

    /** Writes the renewals that are due. A write that fails is repeated by the next call. */
    public void flush() {
        List<String> due = List.copyOf(unwritten);
        for (String key : due) {
            unwritten.remove(key);
            Optional<EnrolledIdentity> stored =
                    Optional.ofNullable(latest.get(key)).flatMap(this::stored);
            try {
                if (stored.isPresent() && needsWrite(stored.get(), withLastRenewal(stored.get()))) {
                    identities.put(stored.get(), withLastRenewal(stored.get()));
                }
            } catch (WriteConflictException _) {
                unwritten.add(key);
                log.debug("{} changed while its renewal was being stored", key);
            } catch (IOException e) {
                unwritten.add(key);
                log.debug("Cannot store the time of a renewal; will retry: {}", e.getMessage());
                return;
            }
        }
    }

    /** Releases the memory of the identities that no longer exist. */
    void prune() {
        latest.values().removeIf(seen -> stored(seen).isEmpty());
    }

    private Optional<EnrolledIdentity> stored(EnrolledIdentity seen) {
        return identities.find(seen.namespace(), seen.name());
    }

    private static boolean needsWrite(EnrolledIdentity stored, EnrolledIdentity renewed) {
        return renewed.authority() != stored.authority()
                || !renewed.renewedAt().isBefore(stored.renewedAt().plus(WRITE_INTERVAL));
    }

    private static String key(EnrolledIdentity identity) {
        return identity.namespace().key(identity.name());
    }
}
