package io.rollcall.server.admin.overview;

import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.admin.view.BackupView;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.Viewer;
import java.util.List;
import java.util.Optional;

/**
 * The model of the card that tells a new user what to do first. The overview page shows this card until a node has
 * registered.
 *
 * @param address the address to which nodes connect
 * @param mayCreate whether the user's role allows creating a namespace
 * @param backup the last backup, or empty if the user may not see it
 */
public record GettingStarted(Step step, String address, boolean mayCreate, Optional<BackupView> backup) {

    /** The suggested next step for the user. */
    public enum Step {
        CREATE_NAMESPACE,
        /**
         * Define a namespace that uses an external CA. This gateway has no master key, so it cannot create a managed
         * namespace.
         */
        DECLARE_NAMESPACE,
        /** Enroll a node in a managed namespace. */
        ENROLL,
        /** Give a node credentials from an external CA. */
        ISSUE_CREDENTIALS,
        /** No step is left, because a node has registered. The overview page then hides the getting-started card. */
        NONE
    }

    static GettingStarted of(
            Viewer viewer, List<NamespaceSummary> namespaces, String address, Optional<BackupView> backup) {
        return new GettingStarted(
                nextStep(viewer, namespaces), address, viewer.access().canCreateNamespaces(), backup);
    }

    public boolean hasNamespace() {
        return step != Step.CREATE_NAMESPACE && step != Step.DECLARE_NAMESPACE;
    }

    private static Step nextStep(Viewer viewer, List<NamespaceSummary> namespaces) {
        // Unlike the list of nodes, the revision still shows a node that has left.
        if (namespaces.stream().anyMatch(namespace -> namespace.revision() > 0)) {
            return Step.NONE;
        }
        if (namespaces.isEmpty()) {
            return new NamespaceFacade(viewer.facade()).canIssueCredentials()
                    ? Step.CREATE_NAMESPACE
                    : Step.DECLARE_NAMESPACE;
        }
        return namespaces.stream()
                        .anyMatch(namespace ->
                                viewer.facade().managed(namespace.name()).isPresent())
                ? Step.ENROLL
                : Step.ISSUE_CREDENTIALS;
    }
}
