package io.rollcall.server.audit;

import io.rollcall.adminui.AccountChange;
import io.rollcall.adminui.ConsoleAudit;
import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.namespace.NamespaceName;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Records console sign-ins and console actions in the audit log. */
final class ConsoleActionAudit implements ConsoleAudit {
    private static final AuditRateLimiter.Budget REFUSAL_BUDGET = new AuditRateLimiter.Budget(10, 10);

    /** The budget for each type of event that a signed-in user can repeat at will. */
    private static final AuditRateLimiter.Budget USER_BUDGET =
            new AuditRateLimiter.Budget(30, 1.0 / 60, Duration.ofMinutes(1));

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
        enqueueAccepted(user, event(Kind.SIGN_IN, user, address));
    }

    @Override
    public void signedInWithOidc(String user, String displayName, String address) {
        enqueueAccepted(user, event(Kind.SIGN_IN, user, address).with("display_name", displayName));
    }

    @Override
    public void signInRefused(String user, String address, RefusalReason reason) {
        if (limiter.tryAcquire(Kind.SIGN_IN, null, reason.name(), REFUSAL_BUDGET)) {
            trail.enqueue(event(Kind.SIGN_IN, user, address).refused(reason.name()));
        }
    }

    @Override
    public void signedOut(String user, String address) {
        enqueueAccepted(user, event(Kind.SIGN_OUT, user, address));
    }

    @Override
    public void recordAction(String user, String address, UserAction action) throws IOException {
        trail.record(List.of(event(user, address, action).accepted()));
    }

    @Override
    public void actionRefused(String user, String address, UserAction action, RefusalReason reason) {
        AuditRateLimiter.Budget budget = user.isEmpty() ? REFUSAL_BUDGET : USER_BUDGET;
        // A failure corrects an earlier "accepted" line, so it is never suppressed. The console limits those actions.
        if (reason == RefusalReason.FAILED
                || limiter.tryAcquire(Kind.CONSOLE_ACTION, namespace(action), reason.name(), caller(user), budget)) {
            trail.enqueue(event(user, address, action).refused(reason.name()));
        }
    }

    /** Returns whether a line records an {@link AccountChange}, or the failure of one. */
    static boolean isAccountChange(Map<String, String> fields) {
        return Kind.CONSOLE_ACTION.logName().equals(fields.get("event"))
                && ("accepted".equals(fields.get("outcome"))
                        || RefusalReason.FAILED.name().equals(fields.get("reason")))
                && AccountChange.includes(fields.getOrDefault("method", ""));
    }

    private void enqueueAccepted(String user, AuditEvent event) {
        if (limiter.tryAcquire(event.kind(), null, "ACCEPTED", caller(user), USER_BUDGET)) {
            trail.enqueue(event.accepted());
        }
    }

    private static String caller(String user) {
        return user.isEmpty() ? "" : "console/" + user;
    }

    private AuditEvent event(String user, String address, UserAction action) {
        return event(Kind.CONSOLE_ACTION, namespace(action), user, address)
                .with("method", action.name())
                .with("details", action.details());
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
                .with("caller", caller(user))
                .with("from", address);
    }
}
