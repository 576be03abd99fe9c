package io.rollcall.server.admin;

import java.io.IOException;

/**
 * Writes console sign-ins and user actions to the audit log. Thread-safe. Only {@link #recordAction} may block or
 * throw.
 *
 * <p>In all methods, {@code user} is the name of an existing user, or empty. An unknown user name is not recorded,
 * because it may be a password typed into the wrong field. {@code address} is the client's IP address, taken from the
 * socket and never from a header.
 */
public interface ConsoleAudit {

    /**
     * An action that a console user requests.
     *
     * @param name a stable identifier, such as {@code change-password}
     * @param namespace the namespace that the action affects; users with access to that namespace can see the audit
     *     event. An empty string means a gateway-wide action, whose event is visible only to users with access to all
     *     namespaces.
     * @param node the id of the node that the action affects, or an empty string if there is none
     * @param details a description of what the action changes; may be empty
     */
    record UserAction(String name, String namespace, String node, String details) {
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
    }

    /** The reason for refusing a sign-in or action. The constant names are written to the audit log. */
    enum RefusalReason {
        /** The user name or the password is wrong. */
        WRONG_PASSWORD,
        /** The one-time password is correct, but has expired. */
        PASSWORD_EXPIRED,
        /** The client must wait, because too many of its attempts have failed. */
        TOO_MANY_ATTEMPTS,
        /** The gateway is already checking as many passwords as it can. */
        TOO_BUSY,
        /** The API token is unknown or has expired. */
        UNKNOWN_TOKEN,
        /**
         * The OIDC provider did not sign the user in, its response cannot be trusted, or the browser has no matching
         * sign-in attempt.
         */
        OIDC_REFUSED,
        /**
         * The user signed in at the OIDC provider, but does not belong to any group that is mapped to a console role.
         */
        NO_ROLE,
        /** The request was sent by a page on another site, which may be a CSRF attack. */
        CROSS_ORIGIN,
        /** The submitted form's CSRF token does not match the user's session. */
        CSRF_TOKEN_MISMATCH,
        /** The user's role does not permit the request. */
        FORBIDDEN,
        /** The user has repeated the action too often. */
        TOO_MANY_ACTIONS,
        /** The action was written to the audit log, but its execution then failed. */
        FAILED
    }

    void signedIn(String user, String address);

    /** Also records the user's display name, because the subject in {@code user} is usually an opaque ID. */
    void signedInWithOidc(String user, String displayName, String address);

    void signedOut(String user, String address);

    void signInRefused(String user, String address, RefusalReason reason);

    /**
     * Records an action. The caller may execute the action only after this method returns.
     *
     * @throws IOException if the action could not be recorded; it must then not be executed
     */
    void recordAction(String user, String address, UserAction action) throws IOException;

    /** Records that an action was refused or failed. */
    void actionRefused(String user, String address, UserAction action, RefusalReason reason);
}
