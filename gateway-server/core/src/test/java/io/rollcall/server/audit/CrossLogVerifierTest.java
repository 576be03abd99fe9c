package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the cross-check of the audit logs of gateways that shared a registry. */
class CrossLogVerifierTest {
    private final ClusterLogs logs = new ClusterLogs();

    private List<String> problems(String... gateways) {
        CrossLogVerifier verifier = logs.read(List.of(gateways));
        List<String> problems = new ArrayList<>(verifier.missingLogs().values());
        problems.addAll(verifier.faults());
        return problems;
    }

    /** Starts a gateway, which opens the namespace at {@code from} and records the revisions up to {@code to}. */
    private void own(String gateway, long claim, long from, long to) {
        logs.start(gateway);
        logs.opened(gateway, claim, from);
        for (long revision = from + 1; revision <= to; revision++) {
            logs.changed(gateway, revision);
        }
    }

    private static String gap(long revision, String log) {
        return "revision " + revision + " of namespace alpha is in none of the logs;"
                + " the last known owner before that revision wrote " + log;
    }

    @Test
    void aRecordWhoseCommitACrashPrevented_isAccepted_evenAfterARestartAndAGracefulStop() {
        own("a", 5, 0, 3);
        own("b", 9, 2, 4);
        assertThat(problems("b", "a")).isEmpty();
        logs.start("a");
        logs.stop("a");
        assertThat(problems("b", "a")).isEmpty();
    }

    @Test
    void aCommitInDoubt_isAccepted_ifTheGatewayExitsWithoutItsOutcome() {
        own("a", 5, 0, 3);
        logs.closed("a");
        logs.stop("a");
        own("b", 9, 2, 4);
        assertThat(problems("a", "b")).isEmpty();
    }

    @Test
    void aRevisionFromBeforeTheClaim_isDetected() {
        own("a", 5, 0, 2);
        own("b", 9, 2, 4);
        logs.changed("b", 2);
        assertThat(problems("a", "b"))
                .containsExactly(
                        "revision 2 of namespace alpha is in record 4 of b, but that gateway did not own the namespace yet");
    }

    @Test
    void aMissingRevision_isDetected_evenAfterACrash() {
        own("a", 5, 0, 1);
        own("b", 9, 2, 2);
        assertThat(problems("a", "b")).containsExactly(gap(2, "a"));
    }

    @Test
    void anErasure_accountsOnlyForItsOwnRevisions() {
        own("a", 5, 0, 2);
        own("b", 9, 4, 6);
        logs.erased("b", 4, 4);
        assertThat(problems("a", "b")).containsExactly(gap(3, "a"));
        logs.changed("a", 3);
        assertThat(problems("a", "b")).isEmpty();
    }

    @Test
    void aRetractedRecord_doesNotCount_evenIfTheRetractionFollowsTheNextClaim() {
        own("a", 5, 0, 0);
        long record = logs.changed("a", 1);
        logs.opened("a", 9, 1);
        assertThat(problems("a")).isEmpty();
        logs.notCommitted("a", record);
        assertThat(problems("a")).containsExactly(gap(1, "a"));
    }

    @Test
    void aCrashMayLoseASummary_butAGracefulStopMayNot() {
        own("a", 5, 0, 1);
        logs.summarizing("a");
        logs.closed("a");
        own("b", 9, 4, 4);
        assertThat(problems("a", "b")).isEmpty();
        logs.summary("a", 2, 3);
        logs.stop("a");
        assertThat(problems("a", "b")).containsExactly(gap(4, "a"));
    }

    @Test
    void aSummary_mayFollowTheNextClaim() {
        own("a", 5, 0, 0);
        logs.summarizing("a");
        logs.opened("a", 9, 2);
        logs.summary("a", 1, 2);
        logs.stop("a");
        assertThat(problems("a")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void aMissingLog_isNamed_whicheverOwnerWroteIt(String missing) {
        own("a", 5, 0, 2);
        own("b", 7, 2, 4);
        own("c", 9, 4, 6);
        logs.updateRoster("b");
        assertThat(problems("a", "b", "c")).isEmpty();
        assertThat(problems("abc".replace(missing, "").split("")))
                .singleElement()
                .asString()
                .startsWith("the log of gateway " + missing + " (" + missing + ".example.org:8090) is missing");
    }

    @Test
    void aLogThatWasDeletedAndStartedAgain_isNamed() {
        own("a", 5, 0, 2);
        own("b", 7, 2, 4);
        logs.delete("a");
        logs.start("a");
        assertThat(problems("a", "b")).singleElement().asString().startsWith("an earlier log of gateway a (");
    }

    @Test
    void aReplacedGateway_needsNoLog_onceItsRecordsHaveAgedOut() {
        own("a", 5, 0, 2);
        own("replaced", 7, 2, 4);
        own("c", 9, 4, 6);
        logs.elapse(ClusterLogs.RETENTION.minusHours(1));
        logs.updateRoster("c");
        assertThat(problems("a", "c")).singleElement().asString().contains("gateway replaced");
        logs.elapse(Duration.ofHours(2));
        logs.updateRoster("c");
        assertThat(problems("a", "c")).isEmpty();
    }

    @Test
    void aClaimThatRetentionDeleted_isNoGap() {
        own("a", 5, 0, 2);
        own("b", 7, 2, 4);
        logs.opened("a", 9, 4);
        logs.deleteUpTo("b", 2);
        assertThat(problems("a", "b")).isEmpty();
    }

    @Test
    void aRestoredRegistry_mayReuseRevisionsAndClaimNumbers() {
        own("a", 5, 0, 2);
        own("b", 9, 2, 6);
        logs.restore();
        own("a", 9, 1, 3);
        assertThat(problems("a", "b")).isEmpty();
    }

    @Test
    void aCopyOfALog_isNoFault_andDoesNotReplaceAnotherLog() {
        own("a", 5, 0, 2);
        own("b", 9, 2, 4);
        CrossLogVerifier verifier = logs.read(List.of("b"));
        logs.readInto(verifier, "b", "copy");
        assertThat(verifier.faults()).isEmpty();
        assertThat(verifier.missingLogs()).containsOnlyKeys("a");
    }

    @Test
    void aRevisionThatIsRecordedWhileTheLogsAreRead_isNoFault() throws Exception {
        own("a", 5, 0, 1);
        CrossLogVerifier verifier = logs.read(List.of("a"));
        logs.changed("a", 2);
        own("b", 9, 2, 2);
        logs.readInto(verifier, "b", "b");
        ClusterVerification.Logs both = again -> List.of("a", "b").forEach(log -> logs.readInto(again, log, log));
        assertThat(ClusterVerification.of(verifier, both, Set.of()).isOk()).isTrue();
        logs.truncateFrom("a", logs.head("a"));
        assertThat(ClusterVerification.of(verifier, both, Set.of()).message()).contains(gap(2, "a"));
    }
}
