package io.rollcall.server.admin;

import com.google.common.primitives.Ints;
import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.audit.AuditRateLimiter;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Writes console sign-ins and user actions to the audit log. Thread-safe. Only {@link #recordAction} may block or
 * throw.
 *
 * <p>In all methods, {@code user} is the name of an existing user, or empty. An unknown user name is not recorded,
 * because it may be a password typed into the wrong field. {@code address} is the client's IP address, taken from the
 * socket and never from a header.
 */
public record ConsoleAudit(Audit audit, Clock clock) {
    private static final AuditRateLimiter.Budget REFUSAL_BUDGET = new AuditRateLimiter.Budget(10, 10);

    /**
     * The rate limit for the audit records of events that a signed-in user can repeat at will, such as refused actions.
     * It applies separately to each type of event.
     */
    private static final AuditRateLimiter.Budget USER_BUDGET =
            new AuditRateLimiter.Budget(30, 1.0 / 60, Duration.ofMinutes(1));

    /**
     * An action that a console user requests.
     *
     * @param name a stable identifier, such as {@code change-password}
     * @param namespace the namespace that the action affects; users with access to that namespace can see the audit
     *     event. An empty string means a gateway-wide action, whose event is visible only to users with access to all
     *     namespaces.
     * @param node the id of the node that the action affects, or an empty string if there is none
     * @param details a description of what the action changes; may be empty
     * @param team the ID of the team for which the user acts, or null. The audit log has a hash chain of records for
     *     each team, and an action without a namespace is recorded in this team's chain.
     */
    public record UserAction(
            String name,
            String namespace,
            String node,
            String details,
            @Nullable String team) {
        /** A change of the user's own password. */
        public static final UserAction CHANGE_PASSWORD = new UserAction("change-password", "");

        /** Creates a gateway-wide action, which does not belong to any namespace. */
        public UserAction(String name, String details) {
            this(name, "", details);
        }

        /** Creates an action that affects no particular node. */
        public UserAction(String name, String namespace, String details) {
            this(name, namespace, "", details);
        }

        public UserAction(String name, String namespace, String node, String details) {
            this(name, namespace, node, details, null);
        }

        public UserAction chargedTo(@Nullable String teamId) {
            return new UserAction(name, namespace, node, details, teamId);
        }
    }

    /** The reason for refusing a sign-in or action. The constant names are written to the audit log. */
    public enum RefusalReason {
        /** The user name or the password is wrong. */
        WRONG_PASSWORD,
        /** The one-time password is correct, but has expired. */
        PASSWORD_EXPIRED,
        /** Too many of the client's attempts have failed. */
        TOO_MANY_ATTEMPTS,
        /** The gateway is checking too many passwords. */
        TOO_BUSY,
        /** The API token is unknown, has expired or was revoked. */
        UNKNOWN_TOKEN,
        /** The OIDC sign-in failed, or its response cannot be trusted. */
        OIDC_REFUSED,
        /** None of the user's OIDC groups has a role. */
        NO_ROLE,
        /** A page on another site sent the request. */
        CROSS_ORIGIN,
        /** The form's CSRF token does not match the session. */
        CSRF_TOKEN_MISMATCH,
        /** The user's role does not permit the request. */
        FORBIDDEN,
        /** The user has repeated the action too often. */
        TOO_MANY_ACTIONS,
        /** The action was permitted and written to the audit log, but its execution then failed. */
        FAILED
    }

    public void signedIn(String user, String address) {
        enqueueAccepted(user, event(Kind.SIGN_IN, user, address));
    }

    /**
     * Records a sign-in through OIDC. The record includes the user's display name, because {@code user} contains the
     * OIDC subject, which is usually an opaque ID.
     */
    public void signedInWithOidc(String user, String displayName, String address) {
        enqueueAccepted(user, event(Kind.SIGN_IN, user, address).with("display_name", displayName));
    }

    public void signInRefused(String user, String address, RefusalReason reason) {
        if (audit.limiter().tryAcquire(Kind.SIGN_IN, null, reason.name(), REFUSAL_BUDGET)) {
            audit.trail().enqueue(event(Kind.SIGN_IN, user, address).refused(reason.name()));
        }
    }

    public void signedOut(String user, String address) {
        enqueueAccepted(user, event(Kind.SIGN_OUT, user, address));
    }

    /**
     * Records an action. The caller may execute the action only after this method returns.
     *
     * @throws IOException if the action could not be recorded; it must then not be executed
     */
    public void recordAction(String user, String address, UserAction action) throws IOException {
        audit.trail().record(permitted(user, address, action).accepted());
    }

    /** Records that an action was refused or failed. */
    public void actionRefused(String user, String address, UserAction action, RefusalReason reason) {
        AuditRateLimiter.Budget budget = user.isEmpty() ? REFUSAL_BUDGET : USER_BUDGET;
        if (reason == RefusalReason.FAILED) {
            // The audit log already shows this action as accepted, and would be misleading without a record of the
            // failure. That record therefore bypasses the rate limit for audit records. It cannot flood the log,
            // because the console limits the rate of the actions themselves.
            audit.trail().enqueue(permitted(user, address, action).refused(reason.name()));
        } else if (audit.limiter()
                .tryAcquire(
                        Kind.CONSOLE_ACTION,
                        namespace(action),
                        reason.name(),
                        caller(CallerNames.principal(user)),
                        budget)) {
            audit.trail().enqueue(event(user, address, action).refused(reason.name()));
        }
    }

    /**
     * Builds the audit record of an action that the user was permitted to perform, and selects which of the audit log's
     * hash chains receives the record. An {@link AccountChange} goes into the chain for account changes, and a team's
     * action without a namespace goes into the team's chain.
     *
     * <p>The records of refused requests never go into these two chains. The log drops old records to limit its size,
     * so any user could otherwise erase those chains' history by sending many requests that are refused.
     */
    private AuditEvent permitted(String user, String address, UserAction action) {
        AuditEvent event = event(user, address, action);
        if (AccountChange.includes(action.name())) {
            return event.inAccounts();
        }
        String team = action.team();
        return team == null || namespace(action) != null ? event : event.inTeam(team);
    }

    private void enqueueAccepted(String user, AuditEvent event) {
        if (audit.limiter().tryAcquire(event.kind(), null, "ACCEPTED", caller(user), USER_BUDGET)) {
            audit.trail().enqueue(event.accepted());
        }
    }

    private static String caller(String user) {
        return user.isEmpty() ? "" : "console/" + user;
    }

    private AuditEvent event(String user, String address, UserAction action) {
        AuditEvent event = event(Kind.CONSOLE_ACTION, namespace(action), user, address)
                .with("method", action.name())
                .with("details", action.details());
        Integer node = Ints.tryParse(action.node());
        return node == null ? event : event.with("node", node);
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
