package io.rollcall.server.admin.web;

/**
 * The model of a confirmation page.
 *
 * @param csrf the session's CSRF token
 * @param concernsNamespace whether the action will appear in a namespace's events. If so, the namespace's users can
 *     read the reason that this user enters.
 * @param reason the text to prefill in the reason field when the form is shown again after a refused submission
 * @param refusal the error message for a refused submission, or empty if the form is shown for the first time
 * @param obstacle the reason why this user cannot submit the form, or empty if there is none
 */
public record ActionModel(
        ActionForm form, String csrf, boolean concernsNamespace, String reason, String refusal, String obstacle) {}
