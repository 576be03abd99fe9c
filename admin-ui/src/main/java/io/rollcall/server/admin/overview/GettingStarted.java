package io.rollcall.server.admin.overview;

import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import io.rollcall.server.admin.viewer.Viewer;
import java.util.List;

/**
 * The getting-started card that the overview shows while the gateway has no nodes.
 *
 * @param address the address to which nodes connect
 */
public record GettingStarted(Step step, String address) {

    /** The suggested next step for the user. */
    public enum Step {
        CREATE_NAMESPACE,
        /** Enroll a node in a managed namespace. */
        ENROLL,
        /** Give a node credentials from an external CA. */
        ISSUE_CREDENTIALS,
        /** A node has registered, so the card is hidden. */
        NONE
    }

    static GettingStarted of(Viewer viewer, List<NamespaceSummary> namespaces, String address) {
        return new GettingStarted(nextStep(viewer, namespaces), address);
    }

    private static Step nextStep(Viewer viewer, List<NamespaceSummary> namespaces) {
        EnrollmentFacade enrollment = viewer.facade().enrollment();
        if (namespaces.stream().anyMatch(namespace -> namespace.nodes() > 0)) {
            return Step.NONE;
        }
        if (namespaces.isEmpty() && enrollment.isEnabled()) {
            return Step.CREATE_NAMESPACE;
        }
        return namespaces.stream()
                        .anyMatch(namespace ->
                                enrollment.namespace(namespace.name()).isPresent())
                ? Step.ENROLL
                : Step.ISSUE_CREDENTIALS;
    }
}
