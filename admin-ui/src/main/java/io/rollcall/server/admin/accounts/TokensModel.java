package io.rollcall.server.admin.accounts;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The view model of the API tokens page.
 *
 * @param csrf the session's CSRF token
 * @param issued the token that this request created, or null if there is none
 * @param name the name entered in the form for a new token
 * @param lifetime the lifetime entered in the form for a new token
 * @param access the role and namespaces entered in the form for a new token
 * @param refusal the reason why the token was not created, or empty if there is no error
 */
public record TokensModel(
        String csrf,
        List<ApiToken> tokens,
        Instant now,
        @Nullable IssuedSecret issued,
        String name,
        String lifetime,
        AccessFields access,
        String refusal) {}
