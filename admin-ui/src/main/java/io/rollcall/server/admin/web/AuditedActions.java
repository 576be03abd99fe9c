package io.rollcall.server.admin.web;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.github.benmanes.caffeine.cache.Ticker;
import io.javalin.http.ConflictResponse;
import io.javalin.http.Context;
import io.javalin.http.ForbiddenResponse;
import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;
import io.javalin.http.ServiceUnavailableResponse;
import io.rollcall.admin.ApiHeaders;
import io.rollcall.server.access.https.limits.LimitExceededException;
import io.rollcall.server.admin.CallerNames;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.admin.ConsoleAudit.RunningAction;
import io.rollcall.server.admin.ConsoleAudit.Sender;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.logging.GatewayLog;
import io.rollcall.server.store.audit.FailureCause;
import io.rollcall.server.store.records.StoreFullException;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.team.Team;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Executes user actions, each only after it has been recorded in the audit log. Thread-safe.
 *
 * <p>A user must not be able to flood the audit log. Dropping excess records is not an option, because every executed
 * action must be recorded. This class therefore limits how often a user may perform an action.
 */
public final class AuditedActions {

    private static final Logger log = LoggerFactory.getLogger(AuditedActions.class);

    /**
     * How often a user or team may perform one type of action within {@link #WINDOW}. Administrators of all namespaces
     * have no limit.
     */
    private static final int MAX_ACTIONS = 100;

    private static final Duration WINDOW = Duration.ofMinutes(10);

    private static final String SEE_LOG = "For the cause, read " + GatewayLog.LOCATION + ".";
    private static final String UNCONFIRMED = "The gateway's store did not confirm the change, but it may have been"
            + " applied anyway. Check the current state. " + SEE_LOG;
    private static final String STORE_FULL =
            "The change was refused, because etcd has no space left. The gateway's alarm has the next step.";

    private final ConsoleAudit audit;
    private final LoadingCache<String, AtomicLong> counts;

    public AuditedActions(ConsoleAudit audit, Ticker ticker) {
        this.audit = audit;
        this.counts =
                Caffeine.newBuilder().ticker(ticker).expireAfterWrite(WINDOW).build(_ -> new AtomicLong());
    }

    /**
     * Checks that the user has the role that the operation requires. If not, records the refusal in the audit log and
     * responds with 403.
     */
    public void requireRole(Context ctx, Operation<?> operation) {
        Viewer viewer = Viewer.of(ctx);
        if (!operation.isPermittedFor(viewer.access())) {
            throw forbidden(
                    ctx,
                    recorded(viewer, operation, ""),
                    RoleBindings.missingRoleMessage(operation.role(), operation.scope())
                            + operation.delegation().hint());
        }
    }

    /**
     * Checks the user's role, and then records and executes the operation as {@link #execute} does.
     *
     * @param reason a reason that {@link Reasons} accepts, or an empty string if the user gave none
     */
    public <T> T perform(Context ctx, Operation<T> operation, String reason) throws ChangeRefusedException {
        requireRole(ctx, operation);
        Viewer viewer = Viewer.of(ctx);
        // Another gateway may just have made the change that this operation is meant to undo.
        Optional<T> present = operation
                .shortcut()
                .apply(viewer.facade())
                .filter(_ -> viewer.facade().catchUp())
                .flatMap(_ -> operation.shortcut().apply(viewer.facade().refreshed()));
        if (present.isPresent()) {
            ctx.header(ApiHeaders.UNCHANGED, "true");
            return present.get();
        }
        Team team = operation.delegation().team();
        if (team != null) {
            // Limit the rate for the whole team as well as for the user. A team can create and delete namespaces, and
            // each deletion leaves a record in the store. With only a limit per user, a team could add users to produce
            // those records faster.
            limitRate(ctx, sender(ctx), recorded(viewer, operation, reason), "team " + team.id(), "your team has");
        }
        UserAction charged = recorded(viewer, operation, reason).chargedTo(team == null ? mainTeam(viewer) : team.id());
        return execute(ctx, sender(ctx), charged, operation.action(), () -> {
            // Check the session or API token again, because it may have been revoked while the audit record was being
            // written. A write to the RecordStore is conditional on the user's account or token being unchanged, so it
            // would fail by itself. A change to the registry has no such condition, and would succeed.
            if (!viewer.isValid().getAsBoolean()) {
                throw new WriteConflictException();
            }
            T result = operation.effect().apply(viewer.facade(), Viewer.actor(ctx), reason);
            viewer.refreshed().attachTo(ctx); // The response may describe a namespace that a team has just created.
            return result;
        });
    }

    /**
     * Returns an operation's audit record. The record is assigned to the operation's namespace only if the user can see
     * that namespace. Without this rule, a user could add events to another tenant's audit log by naming that tenant's
     * namespace in a request.
     */
    private static UserAction recorded(Viewer viewer, Operation<?> operation, String reason) {
        UserAction action = operation.action();
        String namespace = viewer.facade().summary(action.namespace()).isPresent() ? action.namespace() : "";
        return new UserAction(
                action.name(), namespace, action.node(), action.details() + (reason.isEmpty() ? "" : ": " + reason));
    }

    /** Refuses a request with 403, and records the refusal, unless the user can manage accounts. */
    public void requireAccountManager(Context ctx) {
        requireGatewayAdministrator(ctx, "manage accounts and API tokens");
    }

    /**
     * Refuses a request with 403, and records the refusal, unless the user administers all namespaces. Unlike
     * {@link #requireRole}, this method takes no {@code Operation} argument, so a handler can call it before parsing
     * the request's body.
     */
    public void requireGatewayAdministrator(Context ctx, String activity) {
        if (!Viewer.isGlobalAdministrator(ctx)) {
            throw forbidden(ctx, "Only administrators of all namespaces can " + activity + ".");
        }
    }

    /**
     * Refuses the request with 403 if it uses a personal or team token. Such a token must not create accounts or other
     * tokens, because those would keep working after the token's owner has lost access.
     */
    public void requireMayGrantAccess(Context ctx) {
        if (CallerNames.isOwnedToken(Viewer.of(ctx).name())) {
            throw forbidden(
                    ctx,
                    "A personal or team token cannot create API tokens or accounts, change roles or reset passwords."
                            + " Use the console, or a token that belongs to the gateway.");
        }
    }

    /** Records that a request is forbidden, and returns the exception to throw. */
    public ForbiddenResponse forbidden(Context ctx, String message) {
        return forbidden(ctx, new UserAction(ctx.method() + " " + ctx.path(), ""), message);
    }

    private ForbiddenResponse forbidden(Context ctx, UserAction action, String message) {
        audit.actionRefused(sender(ctx), action, RefusalReason.FORBIDDEN);
        return new ForbiddenResponse(message);
    }

    /** An action that returns a result or is refused with an exception of type {@code E}. */
    @FunctionalInterface
    public interface Action<T, E extends Exception> {
        T execute() throws IOException, E;
    }

    /** Records and executes an action on behalf of the user who sent the request. */
    public <T, E extends Exception> T execute(Context ctx, UserAction userAction, Action<T, E> action) throws E {
        Viewer viewer = Viewer.of(ctx);
        return execute(ctx, sender(ctx), userAction.chargedTo(mainTeam(viewer)), action);
    }

    private static Sender sender(Context ctx) {
        Administrator user = Viewer.of(ctx).administrator();
        return new Sender(user.name(), user.displayName(), ctx.req().getRemoteAddr());
    }

    /**
     * Returns the ID of the team against whose limits the user's audit records count. This is the team in which the
     * user has the highest role. Returns null for an administrator of all namespaces, and for a user without a team.
     *
     * <p>If a user belongs to several teams, the changes to that user's API tokens therefore all use up this team's
     * share of the audit log, even if a token is meant for another team.
     */
    private static @Nullable String mainTeam(Viewer viewer) {
        if (viewer.access().canManageAccounts()) {
            return null;
        }
        return viewer.access().teams().entrySet().stream()
                .max(Comparator.comparing(team -> team.getValue().role()))
                .map(Map.Entry::getKey)
                .orElse(null);
    }

    /**
     * Records the action and executes it.
     *
     * @throws ServiceUnavailableResponse if the audit log could not be written, in which case nothing has changed, or
     *     if the store did not confirm the change
     * @throws LimitExceededException if the user has performed this type of action too often
     * @throws ConflictResponse if another request changed the same records first
     * @throws E if the action is refused; the refusal is recorded as well
     */
    public <T, E extends Exception> T execute(Context ctx, Sender sender, UserAction userAction, Action<T, E> action)
            throws E {
        return execute(ctx, sender, userAction, userAction, action);
    }

    private <T, E extends Exception> T execute(
            Context ctx, Sender sender, UserAction recorded, UserAction requested, Action<T, E> action) throws E {
        limitRate(ctx, sender, recorded, CallerNames.principal(sender.user()), "you have");
        return recordAndExecute(ctx, sender, recorded, requested, action);
    }

    /**
     * Records and executes an operation that completes an action which the user has just performed. It is exempt from
     * the rate limit, so that a thief cannot outlast a revocation by creating many credentials. The caller must ensure
     * that an earlier recorded action has caused each such operation.
     */
    public <T> T followUp(Context ctx, Actor actor, Operation<T> operation, String reason)
            throws ChangeRefusedException {
        Viewer viewer = Viewer.of(ctx);
        UserAction action = recorded(viewer, operation, reason).chargedTo(mainTeam(viewer));
        return recordAndExecute(
                ctx, sender(ctx), action, action, () -> operation.effect().apply(viewer.facade(), actor, reason));
    }

    /** @param requested the action as it was requested, whose namespace may not exist yet */
    private <T, E extends Exception> T recordAndExecute(
            Context ctx, Sender sender, UserAction recorded, UserAction requested, Action<T, E> action) throws E {
        try (RunningAction running = record(sender, recorded)) {
            try {
                T result = action.execute();
                FormSubmissions.markUsed(ctx);
                if (requested.name().equals(UserAction.CREATE_NAMESPACE)) {
                    running.created(new NamespaceName(requested.namespace()));
                }
                String details = recorded.details().isEmpty() ? "" : ": " + recorded.details();
                withFields(log.atInfo(), recorded)
                        .log("User {} performed {}{}", sender.user(), recorded.name(), details);
                return result;
            } catch (WriteConflictException _) {
                running.failed(FailureCause.REFUSED, WriteConflictException.MESSAGE);
                throw new ConflictResponse(WriteConflictException.MESSAGE);
            } catch (StoreFullException _) {
                running.failed(FailureCause.REFUSED, STORE_FULL);
                throw new ServiceUnavailableResponse(STORE_FULL);
            } catch (IOException e) {
                withFields(log.atError(), recorded)
                        .setCause(e)
                        .log("The store did not confirm the action {} of user {}", recorded.name(), sender.user());
                FormSubmissions.markUsed(ctx);
                running.failed(FailureCause.OUTCOME_UNKNOWN, UNCONFIRMED);
                throw new ServiceUnavailableResponse(UNCONFIRMED);
            } catch (Exception e) {
                FailureCause cause = causeOf(e);
                if (cause != FailureCause.REFUSED) {
                    FormSubmissions.markUsed(ctx);
                }
                running.failed(cause, cause == FailureCause.INTERNAL_ERROR ? SEE_LOG : String.valueOf(e.getMessage()));
                throw e;
            }
        }
    }

    private static FailureCause causeOf(Exception failure) {
        if (failure instanceof ChangeRefusedException refusal) {
            return refusal.reason().equals(ChangeRefusedException.OUTCOME_UNKNOWN)
                    ? FailureCause.OUTCOME_UNKNOWN
                    : FailureCause.REFUSED;
        }
        return failure instanceof HttpResponseException || failure instanceof IllegalArgumentException
                ? FailureCause.REFUSED
                : FailureCause.INTERNAL_ERROR;
    }

    private RunningAction record(Sender sender, UserAction action) {
        try {
            return audit.recordAction(sender, action);
        } catch (IOException e) {
            withFields(log.atError(), action)
                    .setCause(e)
                    .log(
                            "User {} could not perform {} because the audit log cannot be written",
                            sender.user(),
                            action.name());
            throw new ServiceUnavailableResponse("Nothing was changed: the audit log cannot be written. " + SEE_LOG);
        }
    }

    /**
     * Counts an action, and refuses it with 429 if it has been performed too often.
     *
     * @param party the user or team whose actions are counted
     */
    private void limitRate(Context ctx, Sender sender, UserAction action, String party, String subject) {
        String key = action.name() + " " + party;
        if (!Viewer.isGlobalAdministrator(ctx) && counts.get(key).incrementAndGet() > MAX_ACTIONS) {
            audit.actionRefused(sender, action, RefusalReason.TOO_MANY_ACTIONS);
            // The window began with its first action. Refused actions do not prolong it.
            Duration age =
                    counts.policy().expireAfterWrite().orElseThrow().ageOf(key).orElse(WINDOW);
            throw new LimitExceededException(
                    HttpStatus.TOO_MANY_REQUESTS,
                    "Nothing was changed: " + subject + " performed this action " + MAX_ACTIONS + " times within "
                            + WINDOW.toMinutes() + " minutes. Try again later.",
                    WINDOW.minus(age));
        }
    }

    private static LoggingEventBuilder withFields(LoggingEventBuilder entry, UserAction action) {
        return entry.addKeyValue("namespace", action.namespace()).addKeyValue("node", action.node());
    }
}
