package io.rollcall.server.admin.api;

import io.rollcall.server.admin.ConsoleBackend.Issue;
import io.rollcall.server.admin.ConsoleBackend.LeaderView;
import io.rollcall.server.admin.ConsoleBackend.NamespaceSummary;
import io.rollcall.server.admin.ConsoleEnrollment;
import io.rollcall.server.admin.page.Parameters;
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

    static NamespaceJson of(NamespaceSummary namespace, ConsoleEnrollment enrollment) {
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
