package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

/** Assertions for leader reports, which the registry can reject for several reasons. */
final class ReportAssertions {
    private ReportAssertions() {}

    static void assertRejected(ReportLeader.Report report, String reason) {
        assertThat(report.accepted()).isFalse();
        assertThat(report.message()).contains(reason);
    }
}
