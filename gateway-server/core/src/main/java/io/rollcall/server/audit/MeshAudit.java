package io.rollcall.server.audit;

import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.mesh.Nack;
import io.rollcall.server.mesh.NackListener;

/** Writes audit lines about what clients of a mesh reject. Never waits. */
final class MeshAudit implements NackListener {
    private static final AuditRateLimiter.Budget NACKS = new AuditRateLimiter.Budget(10, 10);

    private final AuditTrail trail;
    private final AuditRateLimiter limiter;

    MeshAudit(AuditTrail trail, AuditRateLimiter limiter) {
        this.trail = trail;
        this.limiter = limiter;
    }

    @Override
    public void rejected(Nack nack) {
        if (limiter.admits(Kind.NACK, nack.client().namespace(), nack.resources(), NACKS)) {
            trail.note(CallIdentityFields.add(
                            AuditEvent.of(nack.at(), Kind.NACK).in(nack.client().namespace()), nack.client())
                    .with("resources", nack.resources())
                    .with("message", nack.message()));
        }
    }
}
