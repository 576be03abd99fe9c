package io.rollcall.server.admin.auth;

import io.rollcall.server.admin.web.NextPage;

/**
 * The view model of the sign-in page.
 *
 * @param next the page to open after sign-in
 * @param user the user name from the previous attempt, or empty if there was none
 * @param refusal the reason why the last attempt was refused, or empty if there is no error
 * @param isOidcEnabled whether users can also sign in through an OIDC provider
 */
public record SignInForm(String next, String user, String refusal, boolean isOidcEnabled) {

    /** Returns the link that starts a sign-in through the OIDC provider. */
    public String oidcLink() {
        return NextPage.withNext(OidcSignInPage.PATH, next);
    }
}
