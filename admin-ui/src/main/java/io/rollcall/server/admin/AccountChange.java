package io.rollcall.server.admin;

import io.rollcall.server.admin.ConsoleAudit.UserAction;
import java.util.Arrays;

/**
 * An administrator's change to an account or an API token. The audit log keeps these actions in their own chain, so
 * that no tenant can displace their records.
 */
public enum AccountChange {
    ADD_ACCOUNT("add-account"),
    CHANGE_ACCOUNT("change-account"),
    RESET_PASSWORD("reset-password"),
    REMOVE_ACCOUNT("remove-account"),
    CREATE_API_TOKEN("create-api-token"),
    REVOKE_API_TOKEN("revoke-api-token");

    private final String actionName;

    AccountChange(String actionName) {
        this.actionName = actionName;
    }

    /** Returns whether a {@link UserAction} with this name is an account change. */
    public static boolean includes(String actionName) {
        return Arrays.stream(values()).anyMatch(change -> change.actionName.equals(actionName));
    }

    public UserAction action(String details) {
        return new UserAction(actionName, details);
    }
}
