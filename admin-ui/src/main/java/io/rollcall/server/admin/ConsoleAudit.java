package io.rollcall.server.admin;

import com.google.common.base.Strings;
import com.google.common.collect.Comparators;
import com.google.common.primitives.Ints;
import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.audit.AuditRateLimiter;
import io.rollcall.server.store.audit.FailureCause;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Writes console sign-ins and user actions to the audit log. Thread-safe. Only {@link #recordAction} throws, and only
 * it and the methods of its result block.
 */
public record ConsoleAudit(Audit audit, Clock clock) {
    /** How far after an action's record its outcome is looked for. Timeouts end every action long before that. */
    public static final Duration MAX_RUN_TIME = Duration.ofMinutes(5);

    private static final AuditRateLimiter.Budget REFUSAL_BUDGET = new AuditRateLimiter.Budget(10, 10);

    /**
     * The rate limit for the audit records of events that a signed-in user can repeat at will, such as refused actions.
     * It applies separately to each type of event.
     */
    private static final AuditRateLimiter.Budget USER_BUDGET =
            new AuditRateLimiter.Budget(30, 1.0 / 60, Duration.ofMinutes(1));

    /**
     * The sender of a request.
     *
     * @param user the name of an existing user, or empty. An unknown user name is not recorded, because it may be a
     *     password typed into the wrong field.
     * @param displayName the readable name of an OIDC user, whose {@code user} is an opaque ID, or else null
     * @param address the client's IP address, taken from the socket and never from a header
     */
    public record Sender(String user, @Nullable String displayName, String address) {
        public Sender(String user, String address) {
            this(user, null, address);
        }
    }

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

        /** The name of the action that creates a namespace. */
        public static final String CREATE_NAMESPACE = "create-namespace";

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
        /** The action was permitted and written to the audit log, but its execution then failed, or was not confirmed. */
        FAILED
    }

    public void signedIn(Sender sender) {
        enqueueAccepted(sender, Kind.SIGN_IN);
    }

    public void signInRefused(Sender sender, RefusalReason reason) {
        if (audit.limiter().tryAcquire(Kind.SIGN_IN, null, reason.name(), REFUSAL_BUDGET)) {
            audit.trail().enqueue(event(Kind.SIGN_IN, null, sender).refused(reason.name()));
        }
    }

    public void signedOut(Sender sender) {
        enqueueAccepted(sender, Kind.SIGN_OUT);
    }

    /**
     * Records an action. The caller may execute the action only after this method returns, and must then close the
     * result.
     *
     * @throws IOException if the action could not be recorded; it must then not be executed
     */
    public RunningAction recordAction(Sender sender, UserAction action) throws IOException {
        return new RunningAction(sender, action);
    }

    /**
     * An action that has been recorded, and is being executed. The console lists it once it is closed. Unless a further
     * record with the same {@code action_id} reports another outcome by then, it has succeeded. Not thread-safe.
     */
    public final class RunningAction implements AutoCloseable {
        private final String id = UUID.randomUUID().toString();
        private final Instant start = clock.instant();
        private final Sender sender;
        private final UserAction action;
        private final Runnable end;

        private RunningAction(Sender sender, UserAction action) throws IOException {
            this.sender = sender;
            this.action = action;
            this.end = audit.trail()
                    .recordAction(
                            id, permitted(sender, action).with("action_id", id).accepted());
        }

        /** @param message the explanation that the user has received */
        public void failed(FailureCause cause, String message) {
            recordOutcome(permitted(sender, action).failed(cause).with("message", message));
        }

        /** Begins the history of the namespace that this action has created. */
        public void created(NamespaceName namespace) {
            // Only their times order the records of different namespaces, and the outcome must follow its action.
            Instant time = Comparators.max(clock.instant(), start.plusMillis(1));
            recordOutcome(describe(event(time, Kind.NAMESPACE_CREATED, namespace, sender), action));
        }

        /** The log is misleading without the outcome, so no rate limit applies. The actions themselves have one. */
        private void recordOutcome(AuditEvent outcome) {
            try {
                audit.trail().record(outcome.with("action_id", id));
            } catch (IOException _) {
                audit.trail().enqueue(outcome); // The trail has raised an alarm, and writes the queue when it can.
            }
        }

        @Override
        public void close() {
            end.run();
        }
    }

    /** Records that an action was not permitted. */
    public void actionRefused(Sender sender, UserAction action, RefusalReason reason) {
        AuditRateLimiter.Budget budget = sender.user().isEmpty() ? REFUSAL_BUDGET : USER_BUDGET;
        String principal = caller(CallerNames.principal(sender.user()));
        if (audit.limiter().tryAcquire(Kind.CONSOLE_ACTION, namespace(action), reason.name(), principal, budget)) {
            audit.trail().enqueue(event(sender, action).refused(reason.name()));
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
    private AuditEvent permitted(Sender sender, UserAction action) {
        AuditEvent event = event(sender, action);
        if (AccountChange.includes(action.name())) {
            return event.inAccounts();
        }
        String team = action.team();
        return team == null || namespace(action) != null ? event : event.inTeam(team);
    }

    private void enqueueAccepted(Sender sender, Kind kind) {
        if (audit.limiter().tryAcquire(kind, null, "ACCEPTED", caller(sender.user()), USER_BUDGET)) {
            audit.trail().enqueue(event(kind, null, sender).accepted());
        }
    }

    private static String caller(String user) {
        return user.isEmpty() ? "" : "console/" + user;
    }

    private AuditEvent event(Sender sender, UserAction action) {
        return describe(event(Kind.CONSOLE_ACTION, namespace(action), sender), action);
    }

    private static AuditEvent describe(AuditEvent event, UserAction action) {
        event.with("method", action.name()).with("details", action.details());
        Integer node = Ints.tryParse(action.node());
        return node == null ? event : event.with("node", node);
    }

    private static @Nullable NamespaceName namespace(UserAction action) {
        return NamespaceName.parse(action.namespace()).orElse(null);
    }

    private AuditEvent event(Kind kind, @Nullable NamespaceName namespace, Sender sender) {
        return event(clock.instant(), kind, namespace, sender);
    }

    private static AuditEvent event(Instant time, Kind kind, @Nullable NamespaceName namespace, Sender sender) {
        return AuditEvent.of(time, kind)
                .in(namespace)
                .with("caller", caller(sender.user()))
                .with("from", sender.address())
                .with("display_name", Strings.nullToEmpty(sender.displayName()));
    }
}
