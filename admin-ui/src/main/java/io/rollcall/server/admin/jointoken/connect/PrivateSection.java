package io.rollcall.server.admin.jointoken.connect;

/**
 * The part of the "Connect a node" page that holds secrets and form errors. It is rendered for a single response, and
 * is never cached or refreshed. Each component is an empty string if it does not apply.
 *
 * @param csrf the CSRF token for the form that creates a join token
 * @param location the URL from which the browser fetches updates of the page after the user has submitted that form
 * @param command the command that contains the new join token
 * @param refusal the reason why no join token was created
 */
public record PrivateSection(String csrf, String location, String command, String refusal) {

    /** Omits the secrets, so that they are never logged. */
    @Override
    public String toString() {
        return "PrivateSection[" + location + "]";
    }
}
