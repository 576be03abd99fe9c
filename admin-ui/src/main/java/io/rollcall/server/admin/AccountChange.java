package io.rollcall.server.admin;

import io.rollcall.server.admin.ConsoleAudit.UserAction;
import java.util.Arrays;
import java.util.Locale;

/**
 * An administrator's change to an account, a team or an API token.
 *
 * <p>The audit log consists of several hash chains of records, and drops old records to limit its size. These changes
 * are recorded in a separate chain, so that a tenant cannot push them out of the log by causing many other events.
 */
public enum AccountChange {
    ADD_ACCOUNT,
    CHANGE_ACCOUNT,
    RESET_PASSWORD,
    REMOVE_ACCOUNT,
    SIGN_OUT_USER,
    CREATE_TEAM,
    CONFIGURE_TEAM,
    DELETE_TEAM,
    CREATE_API_TOKEN,
    REVOKE_API_TOKEN;

    private final String actionName = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Returns whether a {@link UserAction} with this name is an account change. */
    public static boolean includes(String actionName) {
        return Arrays.stream(values()).anyMatch(change -> change.actionName.equals(actionName));
    }

    public UserAction action(String details) {
        return new UserAction(actionName, details);
    }
}
