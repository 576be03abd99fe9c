package io.rollcall.adminui.actions;

/**
 * The model of a confirmation page.
 *
 * @param csrf the session's CSRF token
 */
public record ActionModel(ActionForm form, String csrf) {}
