package io.rollcall.server.store.audit;

import io.rollcall.server.store.audit.AuditEvent.Kind;

/** Records an audit event when an xDS client rejects an update (a NACK). Never blocks. */
record XdsAudit(AuditTrail trail, AuditRateLimiter limiter) implements NackListener {
    private static final AuditRateLimiter.Budget NACK_BUDGET = new AuditRateLimiter.Budget(10, 10);

    @Override
    public void rejected(Nack nack) {
        if (limiter.tryAcquire(Kind.NACK, nack.client().namespace(), nack.resourceType(), NACK_BUDGET)) {
            trail.enqueue(AuditEvent.of(nack.at(), Kind.NACK)
                    .in(nack.client().namespace())
                    .by(nack.client())
                    .with("resources", nack.resourceType())
                    .with("message", nack.message()));
        }
    }
}
