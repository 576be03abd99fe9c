package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the names and parameters with which commands appear in the audit log. */
class CommandAuditTest {
    private static final RefusedException RATE_REFUSAL = Refusal.RATE_EXCEEDED.because("write rate exceeded");

    @Test
    void aRegistration_logsItsSessionAndEpoch() {
        NodeDetails details = new NodeDetails("10.0.0.3", 5000, List.of(), Map.of("token", "secret"));
        RegisterNode registration = new RegisterNode(
                NodeId.of(3),
                details,
                new RegisterNode.Intent(33, 2, NodeRole.MEMBER, false, false),
                Registrations.SETTINGS,
                SynchronousNamespace.NOW);
        assertThat(registration.name()).isEqualTo("RegisterNode");
        assertThat(registration.parameters()).isEqualTo(Map.of("node", 3, "incarnation", 33L, "member_of_epoch", 2L));
    }

    @Test
    void aRemoval_logsItsSession() {
        Command<?> removal = Registrations.removal(3, 33);
        assertThat(removal.name()).isEqualTo("RemoveNode");
        assertThat(removal.parameters()).isEqualTo(Map.of("node", 3, "incarnation", 33L));
    }

    /**
     * Verifies that the audit log shows an incarnation (session id) as an unsigned 64-bit number. Clients print
     * incarnations that way, so operators will search the log for the unsigned form.
     */
    @Test
    void incarnations_areUnsigned() {
        assertThat(Registrations.removal(3, -7).parameters())
                .containsEntry("incarnation", new BigInteger("18446744073709551609"));
    }

    @Test
    void aReset_logsItsEpochAndReason() {
        ResetBootstrap reset = new ResetBootstrap(true, 4, "the disks are gone", SynchronousNamespace.NOW);
        assertThat(reset.name()).isEqualTo("ResetBootstrap");
        assertThat(reset.parameters()).isEqualTo(Map.of("force", true, "epoch", 4L, "reason", "the disks are gone"));
    }

    @Test
    void aLeaseSweep_isNamedLeaseSweep() {
        assertThat(new ApplyLeaseVerdicts(List.of(), SynchronousNamespace.NOW).name())
                .isEqualTo("LeaseSweep");
    }

    @Test
    void aCommand_isNotAggregatedByDefault_whetherAcceptedOrRefused() {
        ReportLeader report = new ReportLeader(NodeId.of(1), 11, NodeId.of(2), 7, SynchronousNamespace.NOW, false);
        NamespaceState state = new SynchronousNamespace().state();
        assertThat(report.isAggregated(new ReportLeader.Report(true, "", state)))
                .isFalse();
        assertThat(report.isAggregated(new ReportLeader.Report(false, "no", state)))
                .isFalse();
    }

    @Test
    void aRateLimitedCommand_isLoggedAsTheWrappedCommand_andAggregatedOnlyIfMinor() {
        ReportLeader report = new ReportLeader(NodeId.of(1), 11, NodeId.of(2), 7, SynchronousNamespace.NOW, false);
        Command<ReportLeader.Report> limited =
                RateLimitedCommand.wrapIfLimited(Optional.of(RATE_REFUSAL), report, ReportLeader.Report::accepted);
        assertThat(limited).isInstanceOf(RateLimitedCommand.class);
        assertThat(limited.name()).isEqualTo("UpdateLeader");
        assertThat(limited.parameters()).isEqualTo(Map.of("leader", 2, "incarnation", 11L, "term", 7L));
        NamespaceState state = new SynchronousNamespace().state();
        ReportLeader.Report refused = new ReportLeader.Report(false, "no", state);
        ReportLeader.Report accepted = new ReportLeader.Report(true, "", state);
        assertThat(limited.rejection(refused)).contains("no");
        assertThat(limited.rejection(accepted)).isEmpty();
        assertThat(limited.isAggregated(refused)).isFalse();
        assertThat(limited.isAggregated(accepted)).isTrue();
    }
}
