package io.rollcall.server.admin.api;

import io.rollcall.server.admin.ConsoleReports.ExcludedNode;
import io.rollcall.server.admin.ConsoleReports.XdsNack;
import io.rollcall.server.admin.ConsoleReports.XdsReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The status of a namespace's xDS clients. */
record XdsJson(
        int streams,
        List<ExcludedNode> excludedNodes,
        long nacks,
        @Nullable XdsNack lastNack) {
    static XdsJson of(XdsReport report) {
        return new XdsJson(
                report.streams(),
                report.excludedNodes(),
                report.nacks(),
                report.lastNack().orElse(null));
    }
}
