package io.rollcall.server.tenant.enroll;

import com.google.common.util.concurrent.AtomicLongMap;
import io.rollcall.server.access.auth.LastRefusal.Stage;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.AuditRateLimiter;
import io.rollcall.server.store.audit.FailureCause;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.authority.SigningKeys;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import java.io.IOException;
import java.time.Clock;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Records enrollments and refused requests in the audit log. A successful renewal only increments a counter. It needs
 * no audit record, because the serial number of its certificate is logged when a client connects with that certificate.
 * Thread-safe.
 */
record EnrollmentAudit(Audit audit, Supplier<IdentityConfig> config, AtomicLongMap<String> counts, Clock clock) {
    private static final AuditRateLimiter.Budget REFUSAL_BUDGET = new AuditRateLimiter.Budget(50, 1);

    /** A write to the store. */
    interface Write {
        void run() throws IOException;
    }

    /**
     * Writes an enrollment to the audit log, and only then to the store. If the store's write fails, a second audit
     * record reports the failure.
     */
    void enroll(Attempt attempt, Write write) throws IOException {
        record(() -> event(attempt), write);
    }

    /** Like {@link #enroll}, but records that the gateway has automatically deleted an identity. */
    void forget(EnrolledIdentity identity, String cause, Write write) throws IOException {
        String namespace = identity.namespace().name();
        Supplier<AuditEvent> event = () -> AuditEvent.of(clock.instant(), AuditEvent.Kind.IDENTITY_FORGOTTEN)
                .in(new NamespaceName(namespace))
                .with("caller", SigningKeys.issuer(config.get(), namespace) + "/" + identity.name())
                .with("key", identity.key())
                .with("name", Objects.toString(identity.machineName(), ""))
                .with("message", cause);
        record(event, write);
    }

    private void record(Supplier<AuditEvent> event, Write write) throws IOException {
        audit.trail().record(event.get().accepted());
        try {
            write.run();
        } catch (IOException e) {
            String outcome = e instanceof WriteConflictException
                    ? "another request changed the join token or the identity first"
                    : FailureCause.of(e).describeWrite();
            audit.trail().enqueue(event.get().failed(FailureCause.of(e)).with("message", outcome));
            throw e;
        }
    }

    void issued(Attempt attempt) {
        audit.lastRefusals().passed(attempt.node(), Stage.ENROLLMENT);
        counts.incrementAndGet(Enrollment.ISSUED);
    }

    void refused(Attempt attempt, EnrollmentRefusedException refusal) {
        counts.incrementAndGet(refusal.reason().code());
        attempt.remember(refusal, audit.lastRefusals(), clock.instant());
        String reason = refusal.reason().name();
        if (audit.limiter().tryAcquire(AuditEvent.Kind.ENROLLMENT, attempt.namespace(), reason, REFUSAL_BUDGET)) {
            audit.trail().enqueue(event(attempt).refused(reason).with("message", String.valueOf(refusal.getMessage())));
        }
    }

    private AuditEvent event(Attempt attempt) {
        return attempt.toEvent(config.get(), clock.instant());
    }
}
