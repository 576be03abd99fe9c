package io.rollcall.server.admin;

/**
 * The names under which callers appear in the audit log, in rate limits and in the records that they create.
 *
 * <pre>
 *   anna        an account         anna#laptop        its personal token
 *   oidc/4711   an OIDC user       oidc/4711#laptop   that user's personal token
 *   token/job   a gateway token    team/ml#ci         a token of the team ml
 * </pre>
 *
 * <p>No account, team or token has a {@code #} in its own name, and an OIDC subject has it percent-encoded.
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
