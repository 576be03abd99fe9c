package io.rollcall.adminui.page;

import io.javalin.http.ConflictResponse;
import io.javalin.http.Context;
import io.javalin.http.ServiceUnavailableResponse;
import io.rollcall.adminui.ConsoleAudit;
import io.rollcall.adminui.ConsoleAudit.RefusalReason;
import io.rollcall.adminui.ConsoleAudit.UserAction;
import io.rollcall.adminui.WriteConflictException;
import io.rollcall.adminui.viewer.Viewer;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes user actions, each only after it has been recorded in the audit log. Thread-safe. */
public final class AuditedActions {

    private static final Logger log = LoggerFactory.getLogger(AuditedActions.class);

    private final ConsoleAudit audit;

    public AuditedActions(ConsoleAudit audit) {
        this.audit = audit;
    }

    /** An action that returns a result or is refused with an exception of type {@code E}. */
    @FunctionalInterface
    public interface Action<T, E extends Exception> {
        T execute() throws IOException, E;
    }

    /** Records and executes an action on behalf of the user who sent the request. */
    public <T, E extends Exception> T execute(Context ctx, UserAction userAction, Action<T, E> action) throws E {
        return execute(ctx, Viewer.of(ctx).name(), userAction, action);
    }

    /**
     * Records the action and executes it.
     *
     * @throws ServiceUnavailableResponse if the audit log could not be written or the change could not be stored;
     *     nothing has changed in that case
     * @throws ConflictResponse if another request changed the same records first
     * @throws E if the action is refused; the refusal is recorded as well
     */
    public <T, E extends Exception> T execute(Context ctx, String user, UserAction userAction, Action<T, E> action)
            throws E {
        String address = ctx.req().getRemoteAddr();
        try {
            audit.recordAction(user, address, userAction);
        } catch (IOException e) {
            log.error(
                    "User {} could not perform {} because the audit log cannot be written", user, userAction.name(), e);
            throw new ServiceUnavailableResponse(
                    "Nothing was changed: the audit log cannot be written. See the gateway log for details.");
        }
        boolean isDone = false;
        try {
            T result = action.execute();
            isDone = true;
            log.info("User {} performed {}: {}", user, userAction.name(), userAction.details());
            return result;
        } catch (WriteConflictException e) {
            throw new ConflictResponse(WriteConflictException.MESSAGE);
        } catch (IOException e) {
            log.error("User {} could not perform {} because the change cannot be stored", user, userAction.name(), e);
            throw new ServiceUnavailableResponse(
                    "Nothing was changed: the gateway cannot store changes. See the gateway log for details.");
        } finally {
            if (!isDone) {
                audit.actionRefused(user, address, userAction, RefusalReason.FAILED);
            }
        }
    }
}
