package io.rollcall.server.admin.actions;

import java.util.List;

/**
 * The model of the page that creates or configures a managed namespace.
 *
 * @param teams the teams in which the user may create namespaces. The list is empty for an administrator of all
 *     namespaces, who is not limited to any team.
 * @param version identifies the namespace's current settings, so that a concurrent change can be detected; empty for a
 *     new namespace
 * @param obstacle the reason why the user cannot submit the form, or empty if there is none
 * @param refusal the error message for a refused submission, or empty if the form is shown for the first time
 */
public record SettingsModel(
        String name,
        List<String> teams,
        SettingsFields fields,
        String version,
        String csrf,
        String obstacle,
        String refusal) {

    public String nameHint() {
        return "Lowercase letters, digits and hyphens, "
                + (teams.isEmpty() ? "such as orders-raft" : "starting with " + String.join("- or ", teams) + "-");
    }

    public boolean isNew() {
        return version.isEmpty();
    }
}
