package io.rollcall.adminui.api;

import io.rollcall.adminui.ConsoleBackend.Issue;
import io.rollcall.adminui.ConsoleBackend.LeaderView;
import io.rollcall.adminui.ConsoleBackend.NamespaceSummary;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The JSON summary of a namespace, which omits the node list. */
record NamespaceJson(
        String name,
        long revision,
        long epoch,
        String bootstrap,
        long term,
        @Nullable Leader leader,
        Counts nodes,
        List<IssueJson> issues) {

    static NamespaceJson of(NamespaceSummary namespace) {
        return new NamespaceJson(
                namespace.name(),
                namespace.revision(),
                namespace.epoch(),
                lowerCaseName(namespace.bootstrap()),
                namespace.term(),
                namespace.leader().map(Leader::of).orElse(null),
                new Counts(namespace.nodes(), namespace.active(), namespace.suspected(), namespace.failed()),
                namespace.issues().stream().map(IssueJson::of).toList());
    }

    static String lowerCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    record Leader(int nodeId, String address, Instant since) {
        static Leader of(LeaderView leader) {
            return new Leader(leader.nodeId(), leader.address(), leader.since());
        }
    }

    record Counts(int total, int active, int suspected, int failed) {}

    record IssueJson(String severity, String summary, Instant since, String consequence, String remedy) {
        static IssueJson of(Issue issue) {
            return new IssueJson(
                    lowerCaseName(issue.severity()),
                    issue.summary(),
                    issue.since(),
                    issue.consequence(),
                    issue.remedy());
        }
    }
}
