package io.rollcall.server.admin.account;

import io.javalin.http.Context;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.store.records.RecordStore.Change;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The operations on browser sessions that are needed to create API tokens, and to sign users out. */
public interface SignIns {
    /**
     * The values that a new personal token copies from the session in which it is created.
     *
     * @param access the roles to store in the token. They are empty for a user with an account, whose token always has
     *     the account's current roles.
     * @param end the time at which an OIDC user's token expires; empty if the user chooses the lifetime
     */
    record SignIn(TokenOwner owner, RoleBindings access, Optional<Instant> end) {}

    /**
     * Looks up the session of a browser's request, and returns the values that a new personal token copies from it.
     * Responds with 401 if the session has just ended.
     */
    SignIn of(Context ctx);

    /** Returns the display name of each OIDC user who has a valid session, by the user's name. */
    Map<String, String> oidcUsers();

    /** Ends all sessions of a user. Each write to the store succeeds only if the given conditions hold. */
    void endAllOf(String user, List<Change> conditions) throws IOException;
}
