package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests the cross-check of the audit logs of two gateways that shared a registry. */
class CrossLogVerifierTest {
    private final CrossLogVerifier verifier = new CrossLogVerifier();

    private void line(String log, long seq, String event, String fields) throws IOException {
        verifier.read(
                log, seq, "{\"seq\":" + seq + ",\"event\":\"" + event + "\",\"namespace\":\"alpha\"," + fields + "}");
    }

    private void opened(String log, long seq, long claim, long revision) throws IOException {
        line(log, seq, "namespace-opened", "\"revision\":" + revision + ",\"claim\":" + claim);
    }

    private void changed(String log, long seq, long revision) throws IOException {
        line(log, seq, "change", "\"changes\":[{\"revision\":" + revision + "}]");
    }

    private void closed(String log, long seq) throws IOException {
        line(log, seq, "namespace-closed", "\"x\":1");
    }

    /**
     * Creates the logs of two gateways. Gateway "a" is killed after logging revision 3 but before committing it, and
     * gateway "b" then takes over the namespace.
     */
    private void twoGateways() throws IOException {
        opened("b", 1, 9, 2);
        changed("b", 2, 3);
        changed("b", 3, 4);
        opened("a", 1, 5, 0);
        changed("a", 2, 1);
        changed("a", 3, 2);
        changed("a", 4, 3);
    }

    @Test
    void eachRevisionInOneLog_verifies_evenAfterACrash() throws IOException {
        twoGateways();
        assertThat(verifier.fault()).isEmpty();
    }

    @Test
    void aRevisionInTwoLogs_isDetected() throws IOException {
        twoGateways();
        changed("b", 4, 2);
        assertThat(verifier.fault()).hasValueSatisfying(fault -> assertThat(fault)
                .isEqualTo("revision 2 of namespace alpha is recorded in line 4 of b, but the gateway"
                        + " that wrote this log did not own the namespace yet"));
    }

    @Test
    void aMissingRevision_isDetected_afterACleanHandover() throws IOException {
        opened("a", 1, 5, 0);
        changed("a", 2, 1);
        closed("a", 4);
        opened("b", 1, 9, 2);
        assertThat(verifier.fault()).hasValueSatisfying(fault -> assertThat(fault)
                .isEqualTo(
                        "revision 2 of namespace alpha is missing; it should be recorded in a, the log of the gateway"
                                + " that owned the namespace at that time"));
        changed("a", 3, 2);
        assertThat(verifier.fault()).isEmpty();
    }

    @Test
    void aRevisionOfTheNextOwner_isDetected_afterACleanHandover() throws IOException {
        twoGateways();
        closed("a", 5);
        assertThat(verifier.fault()).hasValueSatisfying(fault -> assertThat(fault)
                .isEqualTo("revision 3 of namespace alpha is recorded in line 4 of a, but another gateway"
                        + " owned the namespace at that revision"));
        line("a", 6, "not-committed", "\"first_line\":4,\"last_line\":4");
        assertThat(verifier.fault()).isEmpty();
    }

    @Test
    void aGracefullyStoppedGateway_mustHaveLoggedItsSummaries() throws IOException {
        opened("a", 1, 5, 0);
        changed("a", 2, 1);
        changed("a", 3, 3);
        verifier.read("a", 5, "{\"seq\":5,\"event\":\"gateway-stopped\"}");
        assertThat(verifier.fault())
                .hasValueSatisfying(fault -> assertThat(fault).startsWith("revision 2 of namespace alpha is missing"));
        line("a", 4, "summed-up", "\"first_revision\":2,\"last_revision\":2");
        assertThat(verifier.fault()).isEmpty();
    }

    /**
     * The audit log summarizes repeated registrations in one line, which is written several seconds later. By then, the
     * gateway may have given up and reacquired ownership of the namespace.
     */
    @Test
    void aSummary_mayFollowTheNextClaim() throws IOException {
        opened("a", 1, 5, 0);
        closed("a", 2);
        opened("a", 3, 9, 2);
        line("a", 4, "summed-up", "\"first_revision\":1,\"last_revision\":2");
        assertThat(verifier.fault()).isEmpty();
    }

    @Test
    void uncommittedChanges_areIgnored_andSummarizedChangesCount() throws IOException {
        opened("a", 1, 5, 0);
        changed("a", 2, 1);
        line("a", 3, "not-committed", "\"first_line\":2,\"last_line\":2");
        changed("a", 4, 1);
        line("a", 5, "summed-up", "\"first_revision\":2,\"last_revision\":4");
        closed("a", 6);
        opened("b", 1, 9, 4);
        assertThat(verifier.fault()).isEmpty();
    }
}
