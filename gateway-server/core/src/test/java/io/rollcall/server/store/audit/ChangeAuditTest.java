package io.rollcall.server.store.audit;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.CommitInDoubtException;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.testing.FakeRegistryStore;
import io.rollcall.server.testing.ForwardingStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests that every change is logged before it is committed, using a real registry and a real database. */
class ChangeAuditTest extends AuditTrailFixture {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");

    private final FakeRegistryStore store = new FakeRegistryStore();
    private final List<List<String>> eventsAtCommit = new ArrayList<>();
    private ChangeAudit audit;
    private Registry registry;
    private boolean isInDoubt;

    @BeforeEach
    void setUp() throws Exception {
        audit = new ChangeAudit(trail, limiter, clock, false);
        registry = Registry.open(
                new ObservingStore(), audit, List.of(ALPHA, BETA), List.of(audit), clock, System::nanoTime);
    }

    @AfterEach
    void tearDown() throws Exception {
        registry.close();
    }

    /** A store that records, just before each commit, which events the audit log already contains. */
    private final class ObservingStore extends ForwardingStore {
        ObservingStore() {
            super(store);
        }

        @Override
        public void commit(List<NamespaceChanges> batch) throws IOException {
            eventsAtCommit.add(log.events());
            store.commit(batch);
            if (isInDoubt) {
                throw new CommitInDoubtException("the reply was lost", new IOException());
            }
        }

        @Override
        public boolean resolveCommit() throws IOException {
            throw new CommitInDoubtException("the store is unreachable", new IOException());
        }
    }

    private List<JsonNode> lines(String event) throws IOException {
        return log.all().stream()
                .filter(line -> line.get("event").asString().equals(event))
                .toList();
    }

    private static void assertRefused(Refusal expected, Runnable change) {
        assertThatThrownBy(change::run)
                .cause()
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(expected));
    }

    @Test
    void aChange_isLoggedBeforeItIsCommitted_withCallerAndDetails() throws Exception {
        Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
        assertThat(eventsAtCommit).hasSize(1);
        assertThat(eventsAtCommit.getFirst()).endsWith("change");
        JsonNode line = lines("change").getFirst();
        assertThat(line.get("namespace").asString()).isEqualTo("alpha");
        assertThat(line.get("caller").asString()).isEqualTo("spiffe://example.org/ns/alpha/node/1");
        assertThat(line.get("from").asString()).isEqualTo("127.0.0.1:4711");
        assertThat(line.get("serial").asString()).isEqualTo("c0ffee");
        assertThat(line.get("token").asString()).isEqualTo("token-1");
        assertThat(line.get("method").asString()).isEqualTo("RegisterNode");
        assertThat(line.get("outcome").asString()).isEqualTo("accepted");
        assertThat(line.get("request").get("incarnation").asLong()).isEqualTo(11);
        assertThat(line.get("changes").toString())
                .isEqualTo("[{\"revision\":1,\"epoch\":1,\"node\":1,\"incarnation\":11,\"status\":\"active\","
                        + "\"address\":\"10.0.0.1:5000\"},"
                        + "{\"revision\":2,\"epoch\":1,\"bootstrap_node\":1,\"confirmed\":false},"
                        + "{\"revision\":3,\"epoch\":1,\"term\":0,\"leader\":1,\"leader_incarnation\":11}]");
    }

    @Test
    void aRequestThatChangesNothing_isNotLogged() throws Exception {
        Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
        Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
        Registrations.remove(registry.of(ALPHA), 7);
        trail.flush();
        assertThat(lines("change")).hasSize(1);
    }

    @Test
    void aStaleLeaderReport_isLoggedAsARefusal_andAConflictAsARefusedChange() throws Exception {
        Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
        Registrations.register(registry.of(ALPHA), NODE_1, 2, 22);
        assertThat(Registrations.report(registry.of(ALPHA), 1, 11, 7)).isTrue();
        assertThat(Registrations.report(registry.of(ALPHA), 1, 11, 6)).isFalse();
        assertThat(Registrations.report(registry.of(ALPHA), 2, 22, 7)).isFalse();
        trail.flush();
        assertThat(lines("refusal")).singleElement().satisfies(line -> {
            assertThat(line.get("method").asString()).isEqualTo("UpdateLeader");
            assertThat(line.get("message").asString())
                    .isEqualTo("term: 6 (expected: > 7; the current term was won by node 1)");
            assertThat(line.get("request").get("term").asInt()).isEqualTo(6);
        });
        JsonNode conflict = lines("change").get(3);
        assertThat(conflict.get("outcome").asString()).isEqualTo("refused");
        assertThat(conflict.get("changes").get(0).get("conflict_with").asInt()).isEqualTo(2);
    }

    @Test
    void whileTheLogIsUnwritable_changesAreRefused_andReadsContinue() throws Exception {
        Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
        log.makeUnwritable();
        assertRefused(Refusal.AUDIT_UNAVAILABLE, () -> Registrations.register(registry.of(ALPHA), NODE_1, 2, 22));
        assertRefused(Refusal.AUDIT_UNAVAILABLE, () -> Registrations.register(registry.of(BETA), NODE_1, 1, 11));
        assertThat(store.batches()).hasSize(1);
        assertThat(registry.of(ALPHA).state().liveCount()).isEqualTo(1);
        assertThat(registry.of(BETA).state().revision()).isZero();
        // Requests that change nothing are not written to the audit log, so they succeed even while the audit log is
        // unwritable.
        assertThat(Registrations.register(registry.of(ALPHA), NODE_1, 1, 11)).isTrue();
        assertThat(Registrations.report(registry.of(ALPHA), 3, 33, 1)).isFalse();
        assertThat(registry.storeHealth().failure())
                .hasValueSatisfying(
                        failure -> assertThat(failure.reason()).contains("audit.db", "restart the gateway"));

        log.makeWritable();
        await().until(() -> registry.storeHealth().isWritable()); // the registry detects the recovery on its own
        assertThat(Registrations.register(registry.of(ALPHA), NODE_1, 2, 22)).isFalse();
        assertThat(lines("change")).hasSize(2);
        assertThat(lines("resumed")).hasSize(1);
        assertThat(log.verify()).isEqualTo("ok");
    }

    private static void assertAboveRate(Runnable change) {
        assertRefused(Refusal.RATE_EXCEEDED, change);
    }

    /**
     * Repeated registrations are logged as one summary record, so that a single node cannot fill the disk with
     * nearly identical records.
     */
    @Test
    @Tag("e2e")
    void aboveTheNodeRate_repeatedRegistrationsAreSummarized_andOtherChangesAreRefused() throws Exception {
        Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
        assertAboveRate(() -> Registrations.registerRateLimited(
                registry.of(ALPHA), NODE_1, 2, 21)); // refused because it would add a node
        // Registering node 1 again is refused too. Only a registration that changes nothing but the node's incarnation
        // (session id) can be summarized. Node 1 is the bootstrap node and the leader, so its registration would change
        // more.
        assertAboveRate(() -> Registrations.registerRateLimited(registry.of(ALPHA), NODE_1, 1, 12));
        Registrations.register(registry.of(ALPHA), NODE_1, 2, 21);
        int lines = lines("change").size();
        for (long incarnation = 22; incarnation <= 1_021; incarnation++) {
            assertThat(Registrations.registerRateLimited(registry.of(ALPHA), NODE_1, 2, incarnation))
                    .isFalse();
        }
        assertThat(lines("change"))
                .as("only the first registration has its own line")
                .hasSize(lines + 1);
        assertThat(lines("summary")).isEmpty();
        long revision = registry.of(ALPHA).state().revision();
        log.close(); // closing the log writes the pending summary record
        assertThat(lines("summary")).singleElement().satisfies(line -> {
            assertThat(line.get("namespace").asString()).isEqualTo("alpha");
            assertThat(line.get("caller").asString()).isEqualTo("spiffe://example.org/ns/alpha/node/1");
            assertThat(line.get("node").asInt()).isEqualTo(2);
            assertThat(line.get("count").asInt()).isEqualTo(999);
            assertThat(line.get("last_incarnation").asLong()).isEqualTo(1_021);
            assertThat(line.get("first_revision").asLong()).isEqualTo(revision - 998);
            assertThat(line.get("last_revision").asLong()).isEqualTo(revision);
            assertThat(line.get("message").asString())
                    .isEqualTo("999 registrations of node 2 changed nothing except the node's incarnation");
        });
    }

    @Test
    void summarizedRegistrations_failClosed_andCountOnlyIfCommitted() throws Exception {
        Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
        Registrations.register(registry.of(ALPHA), NODE_1, 2, 21);
        Registrations.registerRateLimited(registry.of(ALPHA), NODE_1, 2, 22);
        store.setFailing(true);
        assertRefused(
                Refusal.STORE_UNAVAILABLE, () -> Registrations.registerRateLimited(registry.of(ALPHA), NODE_1, 2, 23));
        store.setFailing(false);
        log.makeUnwritable();
        assertRefused(Refusal.AUDIT_UNAVAILABLE, () -> Registrations.register(registry.of(BETA), NODE_1, 1, 11));
        assertRefused(
                Refusal.AUDIT_UNAVAILABLE, () -> Registrations.registerRateLimited(registry.of(ALPHA), NODE_1, 2, 24));
        log.makeWritable();
        await().until(() -> registry.storeHealth().isWritable());
        Registrations.registerRateLimited(registry.of(ALPHA), NODE_1, 2, 25);
        log.close();
        assertThat(lines("summary")).singleElement().satisfies(line -> {
            assertThat(line.get("count").asInt()).isEqualTo(1);
            assertThat(line.get("last_incarnation").asLong()).isEqualTo(25);
        });
    }

    @Test
    void summaries_includeACommitInDoubtAtShutdown() throws Exception {
        Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
        Registrations.register(registry.of(ALPHA), NODE_1, 2, 21);
        Registrations.registerRateLimited(registry.of(ALPHA), NODE_1, 2, 22);
        Registrations.registerRateLimited(registry.of(ALPHA), NODE_1, 2, 23);
        isInDoubt = true;
        assertRefused(
                Refusal.STORE_UNAVAILABLE, () -> Registrations.registerRateLimited(registry.of(ALPHA), NODE_1, 2, 24));
        registry.close();
        audit.finishSummaries();
        trail.flush();
        assertThat(lines("summary").getFirst().get("last_incarnation").asLong()).isEqualTo(24);
    }

    @Test
    void aCommitInDoubt_isStillRetracted_afterTheNextOwnersCommitHasArrived() throws Exception {
        isInDoubt = true;
        assertRefused(Refusal.STORE_UNAVAILABLE, () -> Registrations.register(registry.of(ALPHA), NODE_1, 1, 11));
        NamespaceState state = registry.of(ALPHA).state();
        registry.close();
        audit.committed(ALPHA, state, List.of());
        audit.retract();
        trail.flush();
        assertThat(lines("not-committed")).hasSize(1);
    }

    @Test
    void aFailedCommit_isFollowedByANotCommittedLine() throws Exception {
        Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
        store.setFailing(true);
        assertRefused(Refusal.STORE_UNAVAILABLE, () -> Registrations.register(registry.of(ALPHA), NODE_1, 2, 22));
        long changeLine = lines("change").get(1).get("seq").asLong();
        trail.flush();
        assertThat(lines("not-committed")).singleElement().satisfies(line -> {
            assertThat(line.get("namespace").asString()).isEqualTo("alpha");
            assertThat(line.get("first_seq").asLong()).isEqualTo(changeLine);
            assertThat(line.get("last_seq").asLong()).isEqualTo(changeLine);
        });
        // The store is now known to be failing, so the next change is refused before it is logged.
        assertRefused(Refusal.STORE_UNAVAILABLE, () -> Registrations.register(registry.of(ALPHA), NODE_1, 2, 22));
        assertThat(lines("change")).hasSize(2);
        store.setFailing(false);
        Registrations.register(registry.of(ALPHA), NODE_1, 2, 22);
        assertThat(lines("change")).hasSize(3);
        assertThat(lines("not-committed")).hasSize(1);
    }

    @Test
    void eachNamespace_isOpenedAtItsRevision_beforeItsFirstChange() throws Exception {
        Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
        assertThat(log.events()).containsExactly("namespace-opened", "namespace-opened", "change");
        assertThat(lines("namespace-opened").getFirst().get("revision").asLong())
                .isZero();
    }

    @Test
    @Tag("e2e")
    void eachOfManyNamespaces_isOpened_beforeAnyChange() throws Exception {
        List<NamespaceName> many = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            many.add(new NamespaceName("tenant-" + i));
        }
        try (TestLog other = TestLog.open(temp.resolve("other"), clock, ticker);
                Registry otherRegistry = Registry.open(
                        new FakeRegistryStore(),
                        other.audit.changes(),
                        many,
                        List.of(other.audit.namespaces()),
                        clock,
                        System::nanoTime)) {
            Registrations.register(otherRegistry.of(many.get(1_999)), NODE_1, 1, 11);
            assertThat(other.events().subList(0, 2_000)).containsOnly("namespace-opened");
            assertThat(other.events().get(2_000)).isEqualTo("change");
        }
    }

    @Test
    void i1_aLine_containsNoDataOfAnotherNamespace() throws Exception {
        CallIdentity other = new CallIdentity(
                new Caller.NodeCaller(BETA, NodeId.of(9)), "spiffe://example.org/ns/beta/node/9", "", "", "");
        Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
        Registrations.register(registry.of(BETA), other, 9, 99);
        for (JsonNode line : lines("change")) {
            boolean isAlphas = line.get("namespace").asString().equals("alpha");
            assertThat(line.toString()).doesNotContain(isAlphas ? "beta" : "alpha", isAlphas ? "10.0.0.9" : "10.0.0.1");
        }
        assertThat(lines("change")).hasSize(2);
    }
}
