package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * The logs of two gateways that shared a registry, against each other.
 *
 * <p>Planted bugs: a line of a commit that did not happen counts; a sum does not count; the order of reading matters.
 */
class SharedRevisionsTest {
    private final SharedRevisions revisions = new SharedRevisions();

    private void line(String log, long seq, String event, String more) throws IOException {
        revisions.read(
                log, seq, "{\"seq\":" + seq + ",\"event\":\"" + event + "\",\"namespace\":\"alpha\"," + more + "}");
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

    /** The first is killed between its line and the commit of revision 3. */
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
    void eachRevisionInOneLog_fits_whoeverWasKilled() throws IOException {
        twoGateways();
        assertThat(revisions.fault()).isEmpty();
    }

    @Test
    void aRevisionInTwoLogs_isFound() throws IOException {
        twoGateways();
        changed("b", 4, 2);
        assertThat(revisions.fault()).hasValueSatisfying(fault -> assertThat(fault)
                .isEqualTo("revision 2 of alpha is in line 4 of b, but was there before its gateway decided"));
    }

    @Test
    void aRevisionInNoLog_isFound_ifItsGatewayEndedInOrder() throws IOException {
        opened("a", 1, 5, 0);
        changed("a", 2, 1);
        closed("a", 4);
        opened("b", 1, 9, 2);
        assertThat(revisions.fault()).hasValueSatisfying(fault -> assertThat(fault)
                .isEqualTo("revision 2 of alpha is in no log, but a is of the gateway that decided then"));
        changed("a", 3, 2);
        assertThat(revisions.fault()).isEmpty();
    }

    @Test
    void aRevisionOfTheNextGateway_isFound_ifItsGatewayEndedInOrder() throws IOException {
        twoGateways();
        closed("a", 5);
        assertThat(revisions.fault()).hasValueSatisfying(fault -> assertThat(fault)
                .isEqualTo("revision 3 of alpha is in line 4 of a, but another gateway decided then"));
        line("a", 6, "not-committed", "\"first_line\":4,\"last_line\":4");
        assertThat(revisions.fault()).isEmpty();
    }

    @Test
    void aGatewayThatStopped_hasItsSums() throws IOException {
        opened("a", 1, 5, 0);
        changed("a", 2, 1);
        changed("a", 3, 3);
        revisions.read("a", 5, "{\"seq\":5,\"event\":\"gateway-stopped\"}");
        assertThat(revisions.fault())
                .hasValueSatisfying(fault -> assertThat(fault).startsWith("revision 2 of alpha is in no log"));
        line("a", 4, "summed-up", "\"first_revision\":2,\"last_revision\":2");
        assertThat(revisions.fault()).isEmpty();
    }

    /** It is written some seconds later. */
    @Test
    void aSumMayFollowTheNextClaim() throws IOException {
        opened("a", 1, 5, 0);
        closed("a", 2);
        opened("a", 3, 9, 2);
        line("a", 4, "summed-up", "\"first_revision\":1,\"last_revision\":2");
        assertThat(revisions.fault()).isEmpty();
    }

    @Test
    void whatWasNotCommitted_countsNot_andWhatWasAddedUpDoes() throws IOException {
        opened("a", 1, 5, 0);
        changed("a", 2, 1);
        line("a", 3, "not-committed", "\"first_line\":2,\"last_line\":2");
        changed("a", 4, 1);
        line("a", 5, "summed-up", "\"first_revision\":2,\"last_revision\":4");
        closed("a", 6);
        opened("b", 1, 9, 4);
        assertThat(revisions.fault()).isEmpty();
    }
}
