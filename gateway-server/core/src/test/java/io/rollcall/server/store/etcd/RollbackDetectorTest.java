package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.cluster.ownership.SlotRules;
import io.rollcall.server.cluster.ownership.SteppedGateway;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.registry.SteppedRegistry;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.testing.ScriptedNamespace;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import io.rollcall.server.testing.DiscardingAuditSink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests D3 with restores that raise etcd's revision. A call to {@link #start} stands for a restart of a gateway. */
class RollbackDetectorTest {
    private final SecureRandom random = new SecureRandom();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final ScriptedNamespace alpha = new ScriptedNamespace("alpha").startAs(1);
    private ReliableEtcd etcd = new ReliableEtcd();

    /** The etcd that responds to the next read only, or null if {@link #etcd} does. */
    private @Nullable ReliableEtcd laggingMember;

    /** A connection that survives the replacement of {@link #etcd}. */
    private final Etcd connection = new ReliableEtcd() {
        @Override
        public RangeResponse range(RangeRequest request) throws EtcdException {
            Etcd member = laggingMember == null ? RollbackDetectorTest.this.etcd : laggingMember;
            laggingMember = null;
            return member.range(request);
        }

        @Override
        public TxnResponse txn(TxnRequest request) throws EtcdException {
            return RollbackDetectorTest.this.etcd.txn(request);
        }
    };

    @TempDir
    private Path dir;

    private RollbackDetector start(String gateway) throws IOException {
        SeenRevision files = SeenRevision.in(Files.createDirectories(dir.resolve(gateway)), random);
        RollbackDetector detector = new RollbackDetector(connection, keys, files);
        detector.start(RegistryPresence.findOrCreate(etcd, keys, files, random));
        detector.save(etcd.etcd.revision());
        return detector;
    }

    /** Returns the etcd revision before any commit. */
    private long createRegistry() throws IOException {
        start("a");
        return etcd.etcd.revision();
    }

    private long write(RequestOp operation) throws IOException {
        return etcd.txn(TxnRequest.newBuilder().addSuccess(operation).build())
                .getHeader()
                .getRevision();
    }

    private long commit(ScriptedNamespace namespace) throws IOException {
        ByteString value = Commit.write(namespace.name(), namespace.state(), List.of());
        return write(Requests.put(keys.commit(namespace.name()), value, 0));
    }

    private void writeConsole(String gateway, Kind kind, @Nullable String expected, @Nullable String replacement)
            throws IOException {
        EtcdRecordStore store =
                new EtcdRecordStore(etcd, keys, new ReplicaFreshness(etcd, keys, () -> 0), start(gateway));
        assertThat(store.commit(List.of(new RecordStore.Change(kind, "key", expected, replacement))))
                .isTrue();
    }

    /** Replaces etcd with one that has the history up to a revision, followed by unrelated writes. */
    private void restore(long revision) throws IOException {
        long bumped = etcd.etcd.revision() + 10;
        Map<Long, List<Event>> history = etcd.etcd.since(keys.all(), 0).stream()
                .collect(Collectors.groupingBy(
                        event -> event.getKv().getModRevision(), TreeMap::new, Collectors.toList()));
        etcd = new ReliableEtcd();
        for (long next = 2; next <= bumped; next++) {
            TxnRequest.Builder request = TxnRequest.newBuilder()
                    .addSuccess(Requests.put(ByteString.copyFromUtf8("other"), ByteString.EMPTY, 0));
            for (Event event : next <= revision ? history.getOrDefault(next, List.of()) : List.<Event>of()) {
                KeyValue value = event.getKv();
                request.addSuccess(
                        event.getType() == Event.EventType.PUT
                                ? Requests.put(value.getKey(), value.getValue(), 0)
                                : Requests.delete(value.getKey()));
            }
            etcd.txn(request.build());
        }
    }

    private void assertRefused(String gateway, String evidence) {
        assertThatThrownBy(() -> start(gateway))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining(evidence);
    }

    private void adopt() throws IOException {
        new EtcdRegistry(etcd, new EtcdKeys(keys.prefix()))
                .adopt(random, Instant.now(), new EnrollmentRestore(null, true));
    }

    @Test
    void d3_aLostTerm_keepsAllGatewaysOut_untilTheRestoreIsAdopted() throws IOException {
        createRegistry();
        long snapshot = commit(alpha.register(1, 1).lead(1, 1));
        commit(alpha.lead(1, 5));
        start("a");
        restore(snapshot);

        assertRefused("a", "revision 3 of namespace alpha");
        assertRefused("new", "marked the registry");

        adopt();
        start("a");
        start("new");
    }

    @Test
    void d3_aLostNamespace_isDetected_evenAfterItHasAdvancedOnAnotherBranch() throws IOException {
        long snapshot = createRegistry();
        commit(alpha.register(1, 1));
        start("a");
        restore(snapshot);
        commit(new ScriptedNamespace("alpha").startAs(2).register(2, 1).register(3, 1));

        assertRefused("a", "revision 1 of namespace alpha");
    }

    @Test
    void d3_aForgottenNamespace_isNoLoss_butANewerOneIs() throws IOException {
        createRegistry();
        long erased = commit(alpha.register(1, 1));
        start("a");
        write(Requests.put(keys.forgotten(), ByteString.copyFromUtf8(Long.toString(erased)), 0));
        long snapshot = write(Requests.delete(keys.commit(alpha.name())));
        start("a");

        commit(alpha.register(2, 1));
        start("a");
        restore(snapshot);
        assertRefused("a", "revision 2 of namespace alpha");
    }

    @Test
    void d3_aCommitOfAnotherBranch_isRefusedWhenTheWatchDeliversIt() throws IOException {
        createRegistry();
        commit(alpha.register(1, 1));
        RollbackDetector detector = start("a");
        ScriptedNamespace other =
                new ScriptedNamespace("alpha").startAs(2).register(2, 1).register(3, 1);
        Commit commit = Commit.read(other.name(), Commit.write(other.name(), other.state(), List.of()));

        assertThatThrownBy(() -> detector.received(other.name(), 100, commit, List.of()))
                .isInstanceOf(RolledBackException.class);
    }

    @Test
    void d3_aLostAccountDeletion_isDetected_evenAfterAnotherGatewayHasChangedTheConsole() throws IOException {
        writeConsole("a", Kind.ACCOUNT, null, "anna");
        long snapshot = etcd.etcd.revision();
        writeConsole("a", Kind.ACCOUNT, "anna", null);
        start("b");
        restore(snapshot);
        writeConsole("new", Kind.SESSION, null, "anna");

        assertRefused("b", "a change to a record");
    }

    @Test
    void d3_aLostChangeOfOwner_isDetected() throws IOException {
        createRegistry();
        long snapshot = write(Requests.put(keys.slot(1), ByteString.copyFromUtf8("released"), 0));
        write(Requests.put(keys.slot(1), ByteString.copyFromUtf8("a"), 0));
        start("a");
        restore(snapshot);

        assertRefused("a", "a slot's owner");
    }

    @Test
    void d3_aRestoreToBeforeAnAdoption_isDetected_butNotMarked() throws IOException {
        long snapshot = createRegistry();
        adopt();
        start("a");
        restore(snapshot);

        assertRefused("a", "which an adoption had replaced");
        start("new");
    }

    @Test
    void d3_aReplica_stops_ifACommitIsMissingWhenItsWatchReconnects() throws IOException {
        EtcdStore store = new SteppedGateway(
                        etcd,
                        keys.prefix(),
                        SeenRevision.of("b"),
                        SlotRules.of(Duration.ofMinutes(5), Duration.ZERO),
                        random,
                        EtcdStore.TimeSource.real(() -> 0),
                        Runnable::run)
                .store;
        new SteppedRegistry(store, new DiscardingAuditSink(), List.of(alpha.name()), List.of(), () -> 0);
        Etcd.Listener replica = etcd.listeners.getFirst();
        commit(alpha.register(1, 1));
        replica.connected();
        assertThat(store.isRolledBack()).isFalse();

        write(Requests.delete(keys.commit(alpha.name())));
        replica.connected();

        assertThat(store.isRolledBack()).isTrue();
    }

    /** For example, etcd was started without its volume, and then again with that volume or from a snapshot. */
    @Test
    void d3_afterAnEmptyEtcd_theRegistryIsMarkedOnlyIfItLacksChanges() throws IOException {
        long snapshot = createRegistry();
        commit(alpha.register(1, 1));
        RollbackDetector running = start("a");
        ReliableEtcd intact = etcd;
        etcd = new ReliableEtcd();
        assertThatThrownBy(running::check).isInstanceOf(RolledBackException.class);

        etcd = intact;
        running.markRegistry();
        start("b");

        restore(snapshot);
        running.markRegistry();
        assertRefused("new", "marked the registry");
    }

    @Test
    void aSingleStaleRead_doesNotMarkTheRegistry() throws IOException {
        long snapshot = createRegistry();
        commit(alpha.register(1, 1));
        RollbackDetector running = start("a");
        ReliableEtcd intact = etcd;
        restore(snapshot);
        laggingMember = etcd;
        etcd = intact;

        assertThatThrownBy(running::check).isInstanceOf(RolledBackException.class);

        start("b");
    }

    @Test
    void takeovers_areNoRollback_evenIfTheRememberedBranchIsNoLongerListed() throws IOException {
        createRegistry();
        write(Requests.put(keys.slot(1), ByteString.copyFromUtf8("a"), 0));
        commit(alpha.register(1, 1));
        start("a");
        start("b");
        write(Requests.delete(keys.slot(1)));
        commit(alpha.startAs(2).register(1, 2));
        start("a");
        for (int term = 1; term <= RegistryStore.RETAINED_ENTRIES + 1; term++) {
            alpha.lead(1, term);
        }
        commit(alpha.startAs(3).register(1, 3));

        start("b");
    }

    @Test
    void d3_aChangeToARecordJustAfterARestore_doesNotHideTheLossOfAnEarlierOne() throws IOException {
        long snapshot = createRegistry();
        RollbackDetector detector = start("a");
        EtcdRecordStore store =
                new EtcdRecordStore(connection, keys, new ReplicaFreshness(connection, keys, () -> 0), detector);
        assertThat(store.commit(List.of(new RecordStore.Change(Kind.CERTIFICATE_BLOCK, "key", null, "{}"))))
                .isTrue();
        detector.check();

        restore(snapshot);
        boolean isWritten = store.commit(List.of(new RecordStore.Change(Kind.UPTIME, "latest", null, "{}")));

        assertThatThrownBy(detector::check).hasMessageContaining("etcd has lost a change to a record");
        assertThat(isWritten).isFalse();
    }

    @Test
    void aDeletionThatTheWatchDeliversLate_doesNotHideTheLossOfALaterCommit() throws IOException {
        createRegistry();
        commit(alpha.register(1, 1));
        RollbackDetector detector = start("a");
        long deleted = write(Requests.delete(keys.commit(alpha.name())));
        long committed = commit(alpha.register(2, 2));
        detector.committed(
                alpha.name(), new SeenKeys.Version(committed, alpha.state().revision(), 1), List.of());
        detector.changed(etcd.etcd.since(keys.watched(), deleted).getFirst());

        restore(deleted);

        assertThatThrownBy(detector::check).isInstanceOf(RolledBackException.class);
    }

    @Test
    void aNamespaceThatAnOperatorDeletesWhileTheGatewayRuns_isNoRollback() throws IOException {
        createRegistry();
        commit(alpha.register(1, 1));
        RollbackDetector detector = start("a");
        long deleted = write(Requests.delete(keys.commit(alpha.name())));
        detector.changed(etcd.etcd.since(keys.watched(), deleted).getFirst());
        detector.save(deleted);

        start("a");
    }

    @Test
    void aRestore_andAReturnToTheOriginalRegistry_areNoRollback() throws IOException {
        createRegistry();
        commit(alpha.register(1, 1));
        start("a");
        ReliableEtcd original = etcd;
        etcd = new ReliableEtcd();
        StoreInternals.restore(etcd, keys, Map.of());
        start("a");

        etcd = original;
        start("a");
    }

    @Test
    void d3_aRestoredBackup_needsNoAdoption() throws IOException {
        long snapshot = createRegistry();
        commit(alpha.register(1, 1));
        start("a");
        restore(snapshot);
        assertRefused("a", "etcd has lost");

        etcd = new ReliableEtcd();
        StoreInternals.restore(etcd, keys, Map.of());
        start("a");
        start("b");
    }

    @Test
    void theFileWithTheGatewayId_keepsItsFormat_andIsSufficient() throws IOException {
        createRegistry();
        assertThat(dir.resolve("a/etcd.json"))
                .content()
                .matches("\\w{8} \\{\"gateway\":\"\\w+\",\"registry\":\"\\w+\",\"revision\":2}\n");
        Files.delete(dir.resolve("a").resolve(SeenRevision.KEYS_FILE));

        start("a");
    }

    @Test
    void onlyElectionsAndRecordWrites_areSavedUrgently() throws IOException {
        RollbackDetector detector = start("a");
        assertThat(isUrgent(detector, alpha.register(1, 1).take())).isFalse();
        assertThat(isUrgent(detector, alpha.lead(1, 5).take())).isTrue();
        assertThat(isUrgent(detector, alpha.raiseEpoch().take())).isTrue();

        detector.save(0);
        long written = write(Requests.put(keys.recordWrite("b"), ByteString.EMPTY, 0));
        detector.changed(etcd.etcd.since(keys.watched(), written).getFirst());
        assertThat(detector.isSaveUrgent()).isTrue();
    }

    private static boolean isUrgent(RollbackDetector detector, NamespaceChanges changes) throws IOException {
        detector.save(0);
        long revision = changes.after().revision();
        detector.committed(changes.namespace(), new SeenKeys.Version(revision, revision, 1), changes.entries());
        return detector.isSaveUrgent();
    }
}
