package io.rollcall.server.admin.api;

import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.view.Issue;
import io.rollcall.server.admin.view.LeaderView;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON summary of a namespace, which omits the node list. */
record NamespaceJson(
        String name,
        boolean managed,
        long revision,
        long epoch,
        String bootstrap,
        String bootstrapPolicy,
        long term,
        @Nullable LeaderView leader,
        Counts nodes,
        List<IssueJson> issues) {

    static NamespaceJson of(NamespaceSummary namespace, EnrollmentFacade enrollment) {
        return new NamespaceJson(
                namespace.name(),
                enrollment.namespace(namespace.name()).isPresent(),
                namespace.revision(),
                namespace.epoch(),
                Parameters.enumValue(namespace.bootstrap()),
                namespace.bootstrapPolicy(),
                namespace.term(),
                namespace.leader().orElse(null),
                new Counts(namespace.nodes(), namespace.active(), namespace.suspected(), namespace.failed()),
                namespace.issues().stream().map(IssueJson::of).toList());
    }

    record Counts(int total, int active, int suspected, int failed) {}

    record IssueJson(String severity, String summary, Instant since, String consequence, String remedy) {
        static IssueJson of(Issue issue) {
            return new IssueJson(
                    Parameters.enumValue(issue.severity()),
                    issue.summary(),
                    issue.since(),
                    issue.consequence(),
                    issue.remedy());
        }
    }
}
