package io.rollcall.server.admin.api;

import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.view.Issue;
import io.rollcall.server.admin.view.LeaderView;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.tenant.state.NamespaceRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The JSON summary of a namespace, which omits the node list. */
record NamespaceJson(
        String name,
        boolean managed,
        boolean imported,
        long revision,
        long epoch,
        String bootstrap,
        String bootstrapPolicy,
        long term,
        @Nullable LeaderView leader,
        Counts nodes,
        List<Issue> issues) {

    static NamespaceJson of(NamespaceSummary namespace, EnrollmentFacade enrollment) {
        return new NamespaceJson(
                namespace.name(),
                enrollment.namespace(namespace.name()).isPresent(),
                enrollment
                        .record(namespace.name())
                        .filter(record -> record.source() == NamespaceRecord.Source.FILE)
                        .isPresent(),
                namespace.revision(),
                namespace.epoch(),
                Parameters.enumValue(namespace.bootstrap()),
                namespace.bootstrapPolicy(),
                namespace.term(),
                namespace.leader().orElse(null),
                new Counts(namespace.nodes(), namespace.active(), namespace.suspected(), namespace.failed()),
                namespace.issues());
    }

    /** Returns the values in effect in configuration syntax, by the names of their fields. */
    static Map<String, String> settings(String name, EnrollmentFacade enrollment) {
        Settings all = enrollment
                .record(name)
                .orElseThrow(Viewer::noSuchNamespace)
                .settings()
                .over(enrollment.defaults());
        Map<String, String> fields = new LinkedHashMap<>();
        Setting.ofNamespaces().forEach(setting -> fields.put(setting.field(), all.text(setting)));
        return fields;
    }

    record Counts(int total, int active, int suspected, int failed) {}
}
