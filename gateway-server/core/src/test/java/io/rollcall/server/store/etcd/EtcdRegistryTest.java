package io.rollcall.server.store.etcd;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.ownership.SlotRules;
import io.rollcall.server.cluster.ownership.SteppedGateway;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.UnfinishedException;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.testing.ScriptedNamespace;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import io.rollcall.server.testing.SharedEtcd;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on a real etcd that a gateway never starts on an incomplete registry, such as an unfinished restore (D3). */
class EtcdRegistryTest {
    private final SecureRandom random = new SecureRandom();
    private final EtcdKeys keys = new EtcdKeys("/" + UUID.randomUUID() + "/");
    private final EtcdClient etcd = StoreInternals.client(SharedEtcd.get());
    private final EtcdRegistry registry = new EtcdRegistry(etcd, new EtcdKeys(keys.prefix()));

    @TempDir
    private Path dir;

    @AfterEach
    void disconnect() {
        etcd.close();
    }

    private static Map<NamespaceName, StoredNamespace> backup(String name, int nodes) {
        ScriptedNamespace namespace = new ScriptedNamespace(name);
        for (int id = 1; id <= nodes; id++) {
            namespace.register(id, id);
        }
        return Map.of(namespace.name(), new StoredNamespace(namespace.state(), List.of()));
    }

    /** Returns a client that runs {@code action} before it sends the transaction with the given number, from 1. */
    private Etcd beforeTxn(int number, Executable action) {
        AtomicInteger sent = new AtomicInteger();
        return (Etcd) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Etcd.class}, (proxy, method, arguments) -> {
                    if (method.isDefault()) {
                        return InvocationHandler.invokeDefault(proxy, method, arguments);
                    }
                    if (method.getName().equals("txn") && sent.incrementAndGet() == number) {
                        action.execute();
                    }
                    return method.invoke(etcd, arguments);
                });
    }

    private void restore(Map<NamespaceName, StoredNamespace> namespaces) throws IOException {
        StoreInternals.restore(etcd, keys, namespaces);
    }

    /** Writes the marker and the format, as a restore does first. */
    private void beginRestore() throws IOException {
        etcd.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(keys.restoreMarker(), ByteString.copyFromUtf8("0123"), 0))
                .addSuccess(FormatKey.putNewest(keys))
                .build());
    }

    private Map<NamespaceName, StoredNamespace> startGateway(Etcd client) throws IOException {
        try (EtcdStore store = store(client)) {
            return store.load();
        }
    }

    /** Nothing renews the lease of this store, so the lease must outlast the test. */
    private EtcdStore store(Etcd client) throws IOException {
        return new SteppedGateway(
                        client,
                        keys.prefix(),
                        SeenRevision.in(dir, random),
                        SlotRules.of(Duration.ofMinutes(10), Duration.ofSeconds(1)),
                        random,
                        EtcdStore.TimeSource.real(System::nanoTime),
                        Runnable::run)
                .store;
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"4", "15"})
    void d3_aFormatFromBeforeTheFirstRelease_isRefused_andLeftUntouched(String format) throws IOException {
        put(keys.meta(), "0123");
        put(keys.key("restore/0123/00000000"), "");
        if (format != null) {
            put(keys.format(), format);
        }
        var before = etcd.range(Requests.all(keys.all()).build()).getKvsList();

        for (Executable use : List.<Executable>of(
                () -> startGateway(etcd),
                registry::read,
                () -> registry.adopt(random, Instant.now(), new EnrollmentRestore(null, true)))) {
            assertThatThrownBy(use::execute).hasMessageContainingAll("oldest released format is 16", "new etcd-prefix");
        }
        assertThatThrownBy(() -> restore(Map.of())).hasMessageContaining("already has data");
        assertThat(etcd.range(Requests.all(keys.all()).build()).getKvsList()).isEqualTo(before);
    }

    private void put(ByteString key, String value) throws IOException {
        etcd.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(key, ByteString.copyFromUtf8(value), 0))
                .build());
    }

    @Test
    void d3_anUnfinishedRestore_isNeitherBackedUpNorAdopted() throws IOException {
        beginRestore();
        assertThatThrownBy(registry::read).hasMessageContaining("has not finished");
        assertThatThrownBy(() -> registry.adopt(random, Instant.now(), new EnrollmentRestore(null, true)))
                .hasMessageContaining("has not finished");
    }

    @Test
    void d3_aRestoreThatBeginsWhileAGatewayStarts_stopsTheGateway() {
        assertThatThrownBy(() -> startGateway(beforeTxn(1, this::beginRestore)))
                .hasMessageContaining("has not finished");
    }

    @Test
    void d3_aRunningGatewayWhosePrefixWasEmptiedForARestore_stopsWriting_andNeedsOnlyARestart() throws IOException {
        try (EtcdStoreFixture gateway = new EtcdStoreFixture(etcd, keys.prefix(), dir).awaitOwnership()) {
            // The lease expires while a gateway is paused or cut off from etcd.
            gateway.crash();
            etcd.revoke(
                    etcd.range(Requests.all(keys.idLock("")).build()).getKvs(0).getLease());
            etcd.txn(TxnRequest.newBuilder()
                    .addSuccess(Requests.deleteAll(keys.all()))
                    .build());
            restore(Map.of());

            ScriptedNamespace alpha = new ScriptedNamespace("alpha").startAs(gateway.branch());
            assertThatThrownBy(() ->
                            gateway.store.commit(List.of(alpha.register(1, 1).take())))
                    .isInstanceOf(IOException.class);
            await().until(gateway.store::isRolledBack);
            RollbackDetector detector = gateway.store.rollbackDetector();
            EtcdRecordStore console = new EtcdRecordStore(etcd, keys, gateway.store.freshness(), detector);
            assertThatThrownBy(() -> console.commit(List.of(new Change(Kind.ACCOUNT, "ana", null, "{}"))))
                    .isInstanceOf(RolledBackException.class);
            detector.markRegistry();
            detector.save(gateway.store.appliedRevision());
        }
        assertThat(startGateway(etcd)).isEmpty();
    }

    /** The first transaction writes the marker, two revoke the tokens, and the fourth writes the new id. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void e2_anInterruptedAdoption_keepsNewGatewaysOut_andItsRepetitionListsAllTokens(int failing) throws Exception {
        Instant now = Instant.now();
        Ref alpha = new Ref("alpha", "id");
        List<RawRecord> tokens = IntStream.range(0, 130)
                .mapToObj(id -> new JoinTokenRecord(
                        alpha, "t" + id, "", JoinTokenOptions.DEFAULT, new Creator("ana"), now, 0, null, null))
                .map(token -> new RawRecord("JOIN_TOKEN", alpha.key(token.id()), StoredRecords.toJson(token)))
                .toList();
        new EtcdRestore(etcd, keys).run(new StoreContent(Map.of(), tokens), "0123");
        put(keys.key("c/JOIN_TOKEN/beta/id/damaged"), "junk");
        Etcd client = beforeTxn(failing, () -> {
            throw new EtcdException("the connection was lost", false, new IOException());
        });

        assertThatThrownBy(() -> new EtcdRegistry(client, keys).adopt(random, now, new EnrollmentRestore(null, false)))
                .isInstanceOf(UnfinishedException.class);
        assertThatThrownBy(() -> startGateway(etcd)).hasMessageContaining("adopt-restore");

        EnrollmentRestore repetition = new EnrollmentRestore(null, false);
        registry.adopt(random, now, repetition);
        assertThat(repetition.report())
                .anyMatch(line -> line.contains("beta/id/damaged is damaged"))
                .filteredOn(line -> line.startsWith("  alpha"))
                .hasSameSizeAs(tokens);
        assertThat(registry.records(Kind.JOIN_TOKEN))
                .filteredOn(RawRecord::isRevokedByRestore)
                .hasSameSizeAs(tokens);
        assertThat(startGateway(etcd)).isEmpty();
    }

    @Test
    void d3_keysWithoutARegistryId_areRefused_andKept() throws Exception {
        restore(backup("alpha", 2));
        SharedEtcd.get().ctl("del", keys.meta().toStringUtf8());
        assertThatThrownBy(() -> startGateway(etcd))
                .hasMessageContainingAll("w/meta", "is missing", "restore a backup");
        assertThatThrownBy(() -> restore(Map.of())).hasMessageContaining("already has data");

        SharedEtcd.get().ctl("put", keys.meta().toStringUtf8(), "0");
        registry.adopt(random, Instant.now(), new EnrollmentRestore(null, true));
        assertThat(startGateway(etcd)).containsOnlyKeys(new NamespaceName("alpha"));
    }

    @Test
    void d3_nodesWithoutTheirNamespace_makeItDamaged_insteadOfEmpty() throws Exception {
        restore(backup("alpha", 2));
        SharedEtcd.get().ctl("del", keys.commit(new NamespaceName("alpha")).toStringUtf8());
        try (EtcdStore store = store(etcd)) {
            assertThat(store.load()).isEmpty();
            assertThat(store.damaged().get(new NamespaceName("alpha"))).contains("w/ns/alpha", "is missing");
        }
    }

    @Test
    void d3_anEmbeddedRegistryThatWasNotImported_isNotReplacedByAnEmptyOne() throws IOException {
        Files.createFile(dir.resolve("registry.db"));
        assertThatThrownBy(() -> startGateway(etcd)).hasMessageContainingAll("registry.db", "rollcall-gateway restore");
        restore(backup("alpha", 1));
        assertThat(startGateway(etcd)).hasSize(1);
    }
}
