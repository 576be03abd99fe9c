package io.rollcall.server.admin;

/**
 * The names under which callers appear in the audit log, in rate limits and in the records that they create.
 *
 * <pre>
 *   NAME               CALLER
 *   anna               the account anna
 *   anna#laptop        anna's personal API token "laptop"
 *   oidc/4711          the OIDC user with the subject 4711
 *   oidc/4711#laptop   that user's personal API token "laptop"
 *   team/ml#ci         the API token "ci" of the team ml
 *   token/job          the API token "job", which belongs to the gateway itself
 * </pre>
 *
 * <p>A {@code #} always separates an owner from its token. The names of accounts, teams and tokens cannot contain that
 * character, and in an OIDC subject it is percent-encoded.
 */
public final class CallerNames {
    private static final char SEPARATOR = '#';

    private CallerNames() {}

    public static String ofToken(String owner, String token) {
        return owner + SEPARATOR + token;
    }

    /** Returns whether the caller is a personal token or a team token. */
    public static boolean isOwnedToken(String caller) {
        return caller.indexOf(SEPARATOR) >= 0;
    }

    /**
     * Returns the user or team that owns a personal or team token. Any other caller's name is returned unchanged.
     * Limits are counted under this name, so that a tenant cannot multiply its limits by creating more tokens (I4).
     */
    public static String principal(String caller) {
        return isOwnedToken(caller) ? caller.substring(0, caller.indexOf(SEPARATOR)) : caller;
    }
}
