package io.rollcall.server.admin.auth;

/**
 * The view model of the page on which a user replaces a one-time password.
 *
 * @param csrf the session's CSRF token
 * @param next the page to open afterwards
 * @param refusal the reason why the last attempt was refused, or empty if there is no error
 */
public record PasswordForm(String user, String csrf, String next, String refusal) {}
