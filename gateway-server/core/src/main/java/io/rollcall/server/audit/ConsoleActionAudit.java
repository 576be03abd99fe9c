package io.rollcall.server.audit;

import io.rollcall.adminui.ConsoleAudit;
import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.namespace.NamespaceName;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records console sign-ins and console actions in the audit log. */
final class ConsoleActionAudit implements ConsoleAudit {
    private static final AuditRateLimiter.Budget REFUSAL_BUDGET = new AuditRateLimiter.Budget(10, 10);

    private final AuditTrail trail;
    private final AuditRateLimiter limiter;
    private final Clock clock;

    ConsoleActionAudit(AuditTrail trail, AuditRateLimiter limiter, Clock clock) {
        this.trail = trail;
        this.limiter = limiter;
        this.clock = clock;
    }

    @Override
    public void signedIn(String user, String address) {
        trail.enqueue(event(Kind.SIGN_IN, user, address).accepted());
    }

    @Override
    public void signedInWithOidc(String user, String displayName, String address) {
        trail.enqueue(event(Kind.SIGN_IN, user, address)
                .with("display_name", displayName)
                .accepted());
    }

    @Override
    public void signInRefused(String user, String address, RefusalReason reason) {
        if (limiter.tryAcquire(Kind.SIGN_IN, null, reason.name(), REFUSAL_BUDGET)) {
            trail.enqueue(event(Kind.SIGN_IN, user, address).refused(reason.name()));
        }
    }

    @Override
    public void signedOut(String user, String address) {
        trail.enqueue(event(Kind.SIGN_OUT, user, address).accepted());
    }

    @Override
    public void recordAction(String user, String address, UserAction action) throws IOException {
        trail.record(List.of(
                event(user, address, action).with("details", action.details()).accepted()));
    }

    @Override
    public void actionRefused(String user, String address, UserAction action, RefusalReason reason) {
        if (limiter.tryAcquire(Kind.CONSOLE_ACTION, namespace(action), reason.name(), REFUSAL_BUDGET)) {
            trail.enqueue(event(user, address, action).refused(reason.name()));
        }
    }

    private AuditEvent event(String user, String address, UserAction action) {
        return event(Kind.CONSOLE_ACTION, namespace(action), user, address).with("method", action.name());
    }

    private static @Nullable NamespaceName namespace(UserAction action) {
        return NamespaceName.parse(action.namespace()).orElse(null);
    }

    private AuditEvent event(Kind kind, String user, String address) {
        return event(kind, null, user, address);
    }

    private AuditEvent event(Kind kind, @Nullable NamespaceName namespace, String user, String address) {
        return AuditEvent.of(clock.instant(), kind)
                .in(namespace)
                .with("caller", user.isEmpty() ? "" : "console/" + user)
                .with("from", address);
    }
}
