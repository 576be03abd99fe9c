package io.rollcall.server.admin.backend.events;

import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.audit.AuditRateLimiter;
import io.rollcall.server.store.audit.AuditTrail;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Records console sign-ins and console actions in the audit log. */
public final class ConsoleActionAudit implements ConsoleAudit {
    private static final AuditRateLimiter.Budget REFUSAL_BUDGET = new AuditRateLimiter.Budget(10, 10);

    /** The budget for each type of event that a signed-in user can repeat at will. */
    private static final AuditRateLimiter.Budget USER_BUDGET =
            new AuditRateLimiter.Budget(30, 1.0 / 60, Duration.ofMinutes(1));

    private final AuditTrail trail;
    private final AuditRateLimiter limiter;
    private final Clock clock;

    public ConsoleActionAudit(Audit audit, Clock clock) {
        this.trail = audit.trail();
        this.limiter = audit.limiter();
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
        trail.record(permitted(user, address, action).accepted());
    }

    @Override
    public void actionRefused(String user, String address, UserAction action, RefusalReason reason) {
        AuditRateLimiter.Budget budget = user.isEmpty() ? REFUSAL_BUDGET : USER_BUDGET;
        if (reason == RefusalReason.FAILED) {
            // A failure corrects an earlier "accepted" record, so it is never suppressed. The console limits actions.
            trail.enqueue(permitted(user, address, action).refused(reason.name()));
        } else if (limiter.tryAcquire(Kind.CONSOLE_ACTION, namespace(action), reason.name(), caller(user), budget)) {
            trail.enqueue(event(user, address, action).refused(reason.name()));
        }
    }

    /** Only permitted actions go to the chain of account changes, because any user can cause a refusal. */
    private AuditEvent permitted(String user, String address, UserAction action) {
        AuditEvent event = event(user, address, action);
        return AccountChange.includes(action.name()) ? event.inAccounts() : event;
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
