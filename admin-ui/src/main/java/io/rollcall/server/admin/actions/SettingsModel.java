package io.rollcall.server.admin.actions;

/**
 * The model of the page that creates or configures a managed namespace.
 *
 * @param version identifies the settings that the form replaces, or is empty for a new namespace
 * @param obstacle the reason why the user cannot submit the form, or empty if there is none
 * @param refusal the error message for a refused submission, or empty if the form is shown for the first time
 */
public record SettingsModel(
        String name, SettingsFields fields, String version, String csrf, String obstacle, String refusal) {

    public boolean isNew() {
        return version.isEmpty();
    }
}
