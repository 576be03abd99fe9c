package io.rollcall.server.store.audit;

import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.reload.ReloadListener;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import java.time.Clock;
import java.util.Locale;
import java.util.Map;

/**
 * Records each reload of a configuration file in the audit log. The event is queued rather than written synchronously,
 * because the reload has already taken effect.
 */
record ReloadAudit(AuditTrail trail, Clock clock) implements ReloadListener {

    @Override
    public void applied(Alarm.Subject subject, Map<String, String> hashes) {
        trail.enqueue(event(subject).accepted().with("files", hashes));
    }

    @Override
    public void refused(Alarm.Subject subject, String message) {
        trail.enqueue(event(subject).refused("CONFIGURATION_INVALID").with("message", message));
    }

    private AuditEvent event(Alarm.Subject subject) {
        return AuditEvent.of(clock.instant(), Kind.CONFIGURATION)
                .in(subject.namespace().orElse(null))
                .with("type", subject.type().name().toLowerCase(Locale.ROOT));
    }
}
