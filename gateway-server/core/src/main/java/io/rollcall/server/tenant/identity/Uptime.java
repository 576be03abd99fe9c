package io.rollcall.server.tenant.identity;

import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the last time at which a gateway was running and could issue credentials. An enrolled key expires after 30
 * days without a renewal, but that must not happen merely because no gateway was running. After a long outage, each key
 * therefore gets another 30 days. Restoring an old backup also counts as a long outage, because it brings back an old
 * value of the stored time. Thread-safe.
 */
public final class Uptime {
    private static final Logger log = LoggerFactory.getLogger(Uptime.class);
    private static final String KEY = "latest";
    private static final Duration WRITE_INTERVAL = Duration.ofHours(1);

    /**
     * Only an outage of at least this length gives the enrolled keys more time to renew. If every short outage did,
     * regular restarts would keep an unused key valid forever.
     */
    private static final Duration LONG_OUTAGE = Duration.ofDays(7);

    private final StoredRecords<Running> records;
    private final Clock clock;

    public record Running(Instant at) {}

    /**
     * Records that a gateway is running. After a long outage, this constructor first gives another 30 days to each
     * enrolled key that was valid when the outage began. That takes one write per key.
     */
    public Uptime(RecordStore store, Identities identities, Clock clock) throws IOException {
        this.records = new StoredRecords<>(store, Kind.UPTIME, Running.class);
        this.clock = clock;
        Instant cutoff = clock.instant().minus(LONG_OUTAGE);
        Running last = records.get(KEY).orElse(null);
        if (last != null && last.at().isBefore(cutoff)) {
            log.info(
                    "No gateway has used this store since {}; the keys that were valid then can renew again",
                    last.at());
            identities.resume(identity -> identity.state(last.at()) == EnrolledIdentity.State.ENROLLED
                    && identity.idleSince().isBefore(cutoff));
        }
        update();
    }

    /**
     * Records that a gateway is running now, if the stored time is more than an hour off. If the write fails, the next
     * call tries again.
     */
    public void update() {
        Running last = records.get(KEY).orElse(null);
        Instant now = clock.instant();
        try {
            if (last == null || Duration.between(last.at(), now).abs().compareTo(WRITE_INTERVAL) > 0) {
                records.replace(KEY, last, new Running(now), List.of());
            }
        } catch (IOException e) {
            log.debug("Cannot store the time at which the gateway was running; will retry: {}", e.getMessage());
        }
    }
}
