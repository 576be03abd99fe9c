package io.rollcall.server.store.audit;

import com.github.benmanes.caffeine.cache.Ticker;
import io.github.bucket4j.Bucket;
import io.rollcall.server.base.error.TokenBuckets;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Limits the rate of audit records, using one token bucket for each combination of event type, namespace and reason.
 * Events above the limit are counted, and a periodic summary record reports the count. As a result, even a million
 * refused requests from one caller cannot fill the disk or crowd out the records of other namespaces.
 *
 * <p>This class is thread-safe and holds locks only briefly, to update counters. Memory usage is bounded, because
 * buckets exist only for configured namespaces, for users who have signed in to the console, and for a fixed set of
 * event types and reasons.
 */
public final class AuditRateLimiter {
    private static final long WINDOW_NANOS = Duration.ofSeconds(1).toNanos();

    private final Map<Key, Limit> limits = new ConcurrentHashMap<>();
    private final RegistrationSummarizer registrations;
    private final Clock clock;
    private final Ticker ticker;

    AuditRateLimiter(Clock clock, Ticker ticker) {
        this.registrations = new RegistrationSummarizer(clock, ticker);
        this.clock = clock;
        this.ticker = ticker;
    }

    /**
     * Returns the summarizer that combines a node's repeated registrations into summary records. It limits the audit
     * records of those registrations by time window, instead of using this class's token buckets.
     */
    RegistrationSummarizer registrations() {
        return registrations;
    }

    private record Key(Kind kind, @Nullable NamespaceName namespace, String reason, String caller) {}

    /**
     * The limit on events that are logged individually.
     *
     * @param burst the burst size
     * @param perSecond the sustained rate, in events per second
     * @param summaryPeriod the time for which events above the limit are counted in one summary record
     */
    public record Budget(int burst, double perSecond, Duration summaryPeriod) {
        public Budget(int burst, double perSecond) {
            this(burst, perSecond, Duration.ofNanos(WINDOW_NANOS));
        }
    }

    private static final class Limit {
        private final Bucket bucket;
        private final int burst;
        private boolean isDropped;
        private long suppressed;
        private long summaryDueAt;

        Limit(Budget budget, Ticker ticker) {
            burst = budget.burst;
            Duration interval = Duration.ofNanos(Math.round(WINDOW_NANOS / budget.perSecond));
            bucket = TokenBuckets.of(budget.burst, 1, interval, ticker);
        }
    }

    /**
     * Returns whether an event is within the rate limit and may be logged individually. An event above the limit is
     * counted in the next summary record instead.
     *
     * @param namespace the event's namespace, or null if it is unknown
     * @param reason a reason code from a fixed set
     * @param budget the limit, which must be the same in all calls with this event type and reason
     */
    public boolean tryAcquire(Kind kind, @Nullable NamespaceName namespace, String reason, Budget budget) {
        return tryAcquire(kind, namespace, reason, "", budget);
    }

    /**
     * Like {@link #tryAcquire(Kind, NamespaceName, String, Budget)}, but with a separate bucket for the given caller.
     * The caller must have been authenticated, so that the number of buckets stays bounded.
     */
    public boolean tryAcquire(
            Kind kind, @Nullable NamespaceName namespace, String reason, String caller, Budget budget) {
        long now = ticker.read();
        Key key = new Key(kind, namespace, reason, caller);
        while (true) {
            Limit limit = limits.computeIfAbsent(key, _ -> new Limit(budget, ticker));
            synchronized (limit) {
                if (limit.isDropped) {
                    continue;
                }
                if (limit.bucket.tryConsume(1)) {
                    return true;
                }
                if (limit.suppressed++ == 0) {
                    limit.summaryDueAt = now + budget.summaryPeriod.toNanos();
                }
                return false;
            }
        }
    }

    /** Removes and returns the summary events whose counting period has ended, so that they can be logged. */
    List<AuditEvent> drainDue() {
        return drain(false);
    }

    /** Removes and returns all summary events, even if their counting period has not ended.  */
    List<AuditEvent> drainAll() {
        return drain(true);
    }

    private List<AuditEvent> drain(boolean includeUnfinished) {
        long now = ticker.read();
        List<AuditEvent> summaries = new ArrayList<>();
        limits.forEach((key, limit) -> {
            synchronized (limit) {
                if (limit.suppressed > 0 && (includeUnfinished || limit.summaryDueAt - now <= 0)) {
                    summaries.add(summary(key, limit.suppressed));
                    limit.suppressed = 0;
                }
                // Remove a token bucket that has refilled completely, because its namespace or user may no longer
                // exist. This does not affect the rate limit, because a new bucket also starts full.
                if (limit.suppressed == 0 && limit.bucket.getAvailableTokens() >= limit.burst) {
                    limit.isDropped = true;
                    limits.remove(key, limit);
                }
            }
        });
        summaries.addAll(registrations.drain(includeUnfinished));
        return summaries;
    }

    private AuditEvent summary(Key key, long suppressed) {
        AuditEvent summary = AuditEvent.of(clock.instant(), Kind.SUMMARY);
        // Summaries of refused certificates are shown to the namespace's users, but are not stored in the namespace's
        // hash chain. Anyone can cause these summaries, by presenting forged certificates that name the namespace. If
        // they were stored in its chain, an attacker could use up the namespace's share of the audit log, and its real
        // records would be deleted early.
        return (key.kind == Kind.CERTIFICATE_REFUSED ? summary.showTo(key.namespace) : summary.in(key.namespace))
                .with("caller", key.caller)
                .with("summarized_event", key.kind.logName())
                .with("reason", key.reason)
                .with("count", suppressed);
    }
}
