package io.rollcall.adminui.api;

import io.rollcall.adminui.ConsoleBackend.Issue;
import io.rollcall.adminui.ConsoleBackend.LeaderView;
import io.rollcall.adminui.ConsoleBackend.NamespaceSummary;
import io.rollcall.adminui.ConsoleEnrollment;
import io.rollcall.adminui.page.Parameters;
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
