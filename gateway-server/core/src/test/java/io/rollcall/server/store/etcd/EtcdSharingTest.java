package io.rollcall.server.store.etcd;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.CommitInDoubtException;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.OwnershipLostException;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.etcd.LossyEtcd.Loss;
import io.rollcall.server.store.testing.ScriptedNamespace;
import io.rollcall.server.testing.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the stores of two gateways on a real etcd: commits, their replication to the standby, and fencing. */
@Tag("e2e")
class EtcdSharingTest {
    /**
     * The number of consecutive commit attempts to drop so that the commit times out with an unknown outcome ("in
     * doubt").
     */
    private static final int LOSSES_UNTIL_IN_DOUBT = 60;

    @TempDir
    private static Path files;

    /** A dedicated etcd server. This class cannot use the shared server, because one test compacts etcd's history. */
    private static EtcdProcess process;

    @TempDir
    private Path dir;

    private final String prefix = "/" + UUID.randomUUID() + "/";
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final ScriptedNamespace alpha = new ScriptedNamespace("alpha");

    @BeforeAll
    static void start() throws IOException {
        process = EtcdProcess.start(files, 1);
    }

    @AfterAll
    static void stop() {
        if (process != null) {
            process.close();
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.addFirst(resource);
        return resource;
    }

    private LossyEtcd etcd() {
        return open(new LossyEtcd(EtcdStoreTest.client(process)));
    }

    private EtcdStoreFixture store(Etcd etcd, String gateway) throws IOException {
        return open(new EtcdStoreFixture(etcd, prefix, Files.createDirectories(dir.resolve(gateway))));
    }

    private StoredNamespace stored() throws IOException {
        return Objects.requireNonNull(
                Snapshot.read(etcd(), new EtcdKeys(prefix)).namespaces().get(alpha.name()));
    }

    /**
     * Asserts that the stored state equals the expected state in {@code alpha}. A freshly loaded state has no current
     * history branch (comparable to a PostgreSQL timeline), so this method sets the expected branch before comparing.
     */
    private void assertStateMatches(StoredNamespace actual) {
        assertThat(actual.state().startedAs(alpha.state().branch())).isEqualTo(alpha.state());
    }

    private void startOn(EtcdStoreFixture store) {
        alpha.startAs(store.branch());
    }

    @Test
    void d1_aCommit_takesEffectOnce_despiteLostRequestsAndReplies() throws Exception {
        LossyEtcd etcd = etcd();
        EtcdStoreFixture first = store(etcd, "a").awaitOwnership();
        startOn(first);
        Random random = new Random(5);
        List<LogEntry> committed = new ArrayList<>();
        for (int commit = 0; commit < 30; commit++) {
            for (int lost = random.nextInt(3); lost > 0; lost--) {
                etcd.lose(random.nextBoolean() ? Loss.REQUEST : Loss.REPLY);
            }
            NamespaceChanges changes = alpha.changeAtRandom(random, 3).take();
            first.store.commit(List.of(changes));
            committed.addAll(changes.entries());
        }
        assertStateMatches(stored());
        assertThat(stored().history()).isEqualTo(committed);
    }

    /** etcd applies the write that exceeds its quota only in a narrow race, so this test arranges the same result. */
    @Test
    void d2_aCommitThatFillsEtcd_succeeds_andLaterOnesFail_untilTheAlarmIsDisarmed() throws Exception {
        EtcdProcess small = open(EtcdProcess.start(dir, 1, "--quota-backend-bytes=1000000"));
        TxnRequest tooLarge = TxnRequest.newBuilder()
                .addSuccess(Requests.put(ByteString.copyFromUtf8("x"), ByteString.copyFrom(new byte[1_000_000]), 0))
                .build();
        ByteString commitKey = new EtcdKeys(prefix).commit(alpha.name());
        AtomicBoolean hasFilled = new AtomicBoolean();
        Etcd etcd = open(new LossyEtcd(EtcdStoreTest.client(small)) {
            @Override
            public TxnResponse txn(TxnRequest request) throws EtcdException {
                TxnResponse response = super.txn(request);
                boolean isCommit = request.getCompareList().stream()
                        .anyMatch(compare -> compare.getKey().equals(commitKey));
                return isCommit && !hasFilled.getAndSet(true) ? super.txn(tooLarge) : response;
            }
        });
        EtcdStoreFixture first = store(etcd, "a").awaitOwnership();
        startOn(first);
        first.store.commit(List.of(alpha.register(1, 11).take()));

        List<NamespaceChanges> second = List.of(alpha.register(2, 21).take());
        assertThatThrownBy(() -> first.store.commit(second))
                .isNotInstanceOf(CommitInDoubtException.class)
                .hasMessageContaining("database space exceeded");
        small.ctl("alarm", "disarm");
        first.store.commit(second);
        assertStateMatches(
                Snapshot.read(etcd, new EtcdKeys(prefix)).namespaces().get(alpha.name()));
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void d1_aCommitInDoubt_isSettled_andTookEffectOnce(Loss loss) throws Exception {
        LossyEtcd etcd = etcd();
        EtcdStoreFixture first = store(etcd, "a").awaitOwnership();
        startOn(first);
        for (int lost = 0; lost < LOSSES_UNTIL_IN_DOUBT; lost++) {
            etcd.lose(loss);
        }
        NamespaceChanges changes = alpha.register(1, 11).take();
        assertThatThrownBy(() -> first.store.commit(List.of(changes)))
                .isInstanceOf(CommitInDoubtException.class)
                .hasMessageContaining("check that a majority of the etcd members are running");
        assertThat(first.store.resolveCommit()).isTrue();
        first.store.commit(List.of(alpha.register(2, 21).take()));
        assertStateMatches(stored());
        assertThat(stored().history()).hasSize(2);
    }

    @Test
    void b1_aNewClaim_fencesAnUnawareFormerOwner() throws Exception {
        LossyEtcd etcd = etcd();
        EtcdStoreFixture first = store(etcd, "a").awaitOwnership();
        startOn(first);
        first.store.commit(List.of(alpha.register(1, 11).take()));
        ScriptedNamespace late = new ScriptedNamespace("alpha");
        late.startAs(first.branch());
        late.register(1, 11).take();
        etcd.dropWatchEvents();
        // Stop the first gateway's lease keepalives. That gateway receives no watch events, so it will not notice that
        // it no longer owns the namespace.
        first.crash();
        etcd.revoke(etcd.range(Requests.all(new EtcdKeys(prefix).slots()).build())
                .getKvs(0)
                .getLease());
        EtcdStoreFixture second = store(etcd(), "b").awaitOwnership();
        assertThatThrownBy(() -> first.store.commit(List.of(late.remove(1).take())))
                .isInstanceOf(OwnershipLostException.class)
                .hasMessageContaining("the commit had no effect: another gateway owns the namespace now");
        startOn(second);
        second.store.commit(List.of(alpha.register(2, 21).take()));
        assertStateMatches(stored());
    }

    /**
     * Verifies that a batch is refused if the gateway lost and regained ownership of the namespace after building the
     * batch. This can happen if writing the audit log hangs while another gateway takes over and commits.
     */
    @Test
    void d1_aBatchFromAnEarlierClaim_isRefused() throws Exception {
        EtcdStoreFixture first = store(etcd(), "a").awaitOwnership();
        alpha.startAs(first.branch() + 1);
        assertThatThrownBy(
                        () -> first.store.commit(List.of(alpha.register(1, 11).take())))
                .isInstanceOf(OwnershipLostException.class)
                .hasMessageContaining("another gateway owns the namespace now");
    }

    /**
     * Verifies that the change history excludes commits made by an earlier, deleted registry, even though that registry
     * used the same key prefix and the same revision numbers.
     */
    @Test
    void w1_theHistory_excludesADeletedRegistry() throws Exception {
        EtcdStoreFixture first = store(etcd(), "a").awaitOwnership();
        ScriptedNamespace deleted = new ScriptedNamespace("alpha");
        deleted.startAs(first.branch());
        first.store.commit(List.of(deleted.register(7, 1).register(8, 1).take()));
        first.close();
        process.ctl("del", "--prefix", prefix);
        EtcdStoreFixture second = store(etcd(), "b").awaitOwnership();
        startOn(second);
        assertThat(commitAtRandom(second, 2)).isEqualTo(stored().history());
    }

    @Test
    void w1_aFollower_receivesEachCommitOnce_inOrder() throws Exception {
        EtcdStoreFixture first = store(etcd(), "a").awaitOwnership();
        startOn(first);
        EtcdStoreFixture second = store(etcd(), "b");
        List<LogEntry> committed = commitAtRandom(first, 40);
        await().until(() -> second.received.size() >= committed.size());
        assertThat(second.received)
                .extracting(EtcdStoreFixture.ReceivedEntry::entry)
                .isEqualTo(committed);
        assertThat(second.received).allMatch(received -> received.branch() == first.branch());
        assertThat(second.reloads).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void i1_aFollower_learnsThatANamespaceWasForgotten_evenBehindACompaction(boolean isCompacted) throws Exception {
        EtcdStoreFixture first = store(etcd(), "a").awaitOwnership();
        startOn(first);
        commitAtRandom(first, 3);
        LossyEtcd etcd = etcd();
        EtcdStoreFixture second = store(
                etcd.beforeWatch(() -> {
                    first.store.commit(List.of(alpha.erase()));
                    first.store.forget(alpha.name());
                    if (isCompacted) {
                        etcd.compact(etcd.revision(new EtcdKeys(prefix).meta()));
                    }
                }),
                "b");

        await().until(() -> !second.forgotten.isEmpty());
        assertThat(second.forgotten).containsExactly(alpha.name());
        assertThat(second.store.isRolledBack()).isFalse();
    }

    @Test
    void w1_aFollowerBehindACompaction_reloads_andResumes() throws Exception {
        EtcdStoreFixture first = store(etcd(), "a").awaitOwnership();
        startOn(first);
        LossyEtcd etcd = etcd();
        EtcdStoreFixture second = store(
                etcd.beforeWatch(() -> {
                    commitAtRandom(first, 10);
                    etcd.compact(etcd.range(RangeRequest.newBuilder()
                                    .setKey(new EtcdKeys(prefix).meta())
                                    .build())
                            .getHeader()
                            .getRevision());
                }),
                "b");
        await().until(() -> !second.reloads.isEmpty());
        assertThat(second.reloads)
                .singleElement()
                .satisfies(namespaces -> assertStateMatches(namespaces.get(alpha.name())));
        List<LogEntry> committed = commitAtRandom(first, 10);
        await().until(() -> second.received.size() >= committed.size());
        assertThat(second.received)
                .extracting(EtcdStoreFixture.ReceivedEntry::entry)
                .isEqualTo(committed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"w/ns/alpha", "r/alpha/00000001", "r/alpha/nonsense"})
    void d3_aDamagedNamespace_isReported_andCanBeErased_withoutARollback(String key) throws Exception {
        ScriptedNamespace beta = new ScriptedNamespace("beta");
        EtcdStoreFixture first = store(etcd(), "a").awaitOwnership().awaitOwnership(beta.name());
        startOn(first);
        beta.startAs(first.store.branch(first.store.slot(beta.name())));
        first.store.commit(
                List.of(alpha.register(1, 11).take(), beta.register(1, 12).take()));
        first.store.rollbackDetector().save(first.store.appliedRevision());
        first.close();
        etcd().txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(new EtcdKeys(prefix).key(key), ByteString.copyFromUtf8("damaged"), 0))
                .build());

        EtcdStoreFixture restarted = store(etcd(), "a").awaitOwnership();
        EtcdStoreFixture standby = store(etcd(), "b");
        assertThat(restarted.store.load()).containsOnlyKeys(beta.name());
        assertThat(restarted.store.damaged()).containsOnlyKeys(alpha.name());
        assertThatThrownBy(new EtcdRegistry(etcd(), new EtcdKeys(prefix))::read)
                .hasMessageContaining("delete the damaged namespace");

        startOn(restarted);
        restarted.store.commit(List.of(alpha.erase()));
        NamespaceChanges successor = alpha.register(2, 21).take();
        restarted.store.commit(List.of(successor));
        await().until(() -> !standby.received.isEmpty());
        assertThat(standby.reloads)
                .singleElement()
                .satisfies(erased -> assertThat(erased).containsOnlyKeys(alpha.name()));
        assertStateMatches(stored());
        assertThat(stored().history()).isEqualTo(successor.entries());
        standby.store.rollbackDetector().check();
    }

    @Test
    void d3_aDamagedCommitOnTheWatch_isReported_andOtherNamespacesAreStillReplicated() throws Exception {
        EtcdStoreFixture first = store(etcd(), "a").awaitOwnership();
        startOn(first);
        EtcdStoreFixture standby = store(etcd(), "b");
        NamespaceName beta = new NamespaceName("beta");
        etcd().txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(new EtcdKeys(prefix).commit(beta), ByteString.copyFromUtf8("damaged"), 0))
                .build());
        await().until(() -> standby.damaged.containsKey(beta));
        first.store.commit(List.of(alpha.register(1, 11).take()));
        await().until(() -> !standby.received.isEmpty());
    }

    private List<LogEntry> commitAtRandom(EtcdStoreFixture store, int times) throws IOException {
        Random random = new Random(times);
        List<LogEntry> committed = new ArrayList<>();
        for (int commit = 0; commit < times; commit++) {
            NamespaceChanges changes =
                    alpha.changeAtRandom(random, 1 + random.nextInt(5)).take();
            store.store.commit(List.of(changes));
            committed.addAll(changes.entries());
        }
        return committed;
    }
}
