package io.rollcall.server.admin.actions;

/**
 * The model of a confirmation page.
 *
 * @param csrf the session's CSRF token
 * @param concernsNamespace whether the action is recorded in a namespace's events, where tenants can read the reason
 */
public record ActionModel(ActionForm form, String csrf, boolean concernsNamespace) {}
