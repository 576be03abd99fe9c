package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CommandNamesTest {
    /** These commands take their name in the audit log from their class. */
    @Test
    void theNamesInTheAuditLog_doNotChange() {
        assertThat(Stream.<Class<?>>of(
                                ChangeLeaseTimings.class,
                                ClearConflict.class,
                                ClearLeader.class,
                                EraseNamespace.class,
                                RecoverCluster.class,
                                RegisterNode.class,
                                RemoveNode.class,
                                RemoveStoppedNode.class,
                                ReportExit.class,
                                ReportKilled.class,
                                ReportReady.class,
                                RequestEpoch.class,
                                ResetBootstrap.class)
                        .map(Class::getSimpleName))
                .containsExactly(
                        "ChangeLeaseTimings",
                        "ClearConflict",
                        "ClearLeader",
                        "EraseNamespace",
                        "RecoverCluster",
                        "RegisterNode",
                        "RemoveNode",
                        "RemoveStoppedNode",
                        "ReportExit",
                        "ReportKilled",
                        "ReportReady",
                        "RequestEpoch",
                        "ResetBootstrap");
    }
}
