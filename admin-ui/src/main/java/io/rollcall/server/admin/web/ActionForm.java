package io.rollcall.server.admin.web;

import java.util.List;

/**
 * The content of the page on which a user confirms an administrative action.
 *
 * @param question the page heading, which names the action
 * @param consequences the effects of the action
 * @param fields the input fields other than the "Reason" field, which every form has
 * @param confirmation the label of a required checkbox, or empty if there is none
 * @param button the label of the submit button
 * @param returnPath the path to which the user returns after submitting or canceling
 * @param version identifies the state that the page describes to the user. If that state has changed by the time the
 *     user submits the form, the submission is refused.
 */
public record ActionForm(
        String question,
        List<String> consequences,
        List<Field> fields,
        String confirmation,
        String button,
        String returnPath,
        String version) {

    /**
     * An input field.
     *
     * @param name the name of the form parameter
     * @param value the previously entered or suggested value
     * @param hint a description of the expected format
     */
    public record Field(String name, String label, String value, String hint) {}

    /** Creates a form whose only input is the user's reason for the action. */
    public ActionForm(String question, List<String> consequences, String button, String returnPath) {
        this(question, consequences, List.of(), "", button, returnPath, "");
    }

    public ActionForm withFields(Field... extraFields) {
        return new ActionForm(question, consequences, List.of(extraFields), confirmation, button, returnPath, version);
    }

    public ActionForm withConfirmation(String label) {
        return new ActionForm(question, consequences, fields, label, button, returnPath, version);
    }

    public ActionForm withVersion(String current) {
        return new ActionForm(question, consequences, fields, confirmation, button, returnPath, current);
    }
}
