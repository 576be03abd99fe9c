package io.rollcall.server.admin.auth;

import io.rollcall.admin.AccountTypes.RemainingCredential;
import java.util.List;

/**
 * The view model of the signed-in user's account page.
 *
 * @param csrf the session's CSRF token
 * @param access a description of the user's roles and their namespaces
 * @param hasPassword whether the user signs in with a console password instead of through the OIDC provider
 * @param refusal the reason why the password change was refused, or empty if there is no error
 */
public record AccountForm(
        String user,
        String csrf,
        String access,
        boolean hasPassword,
        List<RemainingCredential> credentials,
        String refusal) {}
