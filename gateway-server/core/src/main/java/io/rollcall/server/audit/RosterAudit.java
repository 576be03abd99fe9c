package io.rollcall.server.audit;

import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.registry.RosterListener;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

/**
 * Records which gateway writes this log, and which other gateways share its registry. {@link MissingLogDetector} reads
 * these records. The roster is renewed regularly, so they do not all age out while the gateway runs. Thread-safe.
 */
final class RosterAudit implements RosterListener {
    private final AuditTrail trail;
    private final ChangeAudit changes;
    private final Duration retention;
    private final Clock clock;
    private volatile String self = "";

    RosterAudit(AuditTrail trail, ChangeAudit changes, Duration retention, Clock clock) {
        this.trail = trail;
        this.changes = changes;
        this.retention = retention;
        this.clock = clock;
    }

    @Override
    public void joined(String gateway, String registryId) throws IOException {
        self = gateway;
        changes.shareRegistry(registryId);
        trail.record(AuditEvent.of(clock.instant(), Kind.CLUSTER_JOINED)
                .with("gateway", gateway)
                .with("registry", registryId));
    }

    @Override
    public void listed(Entry entry) {
        Instant now = clock.instant();
        // Use the ordinary queue, which never blocks, because the calling thread also renews the gateway's etcd lease.
        trail.enqueue(AuditEvent.of(now, Kind.CLUSTER_MEMBER)
                .with("gateway", self)
                .with("member", entry.gateway())
                .with("address", entry.address())
                .with("since", entry.since().toString())
                .with("seen", entry.seen().toString())
                .with("retained_from", now.minus(retention).toString()));
    }
}
