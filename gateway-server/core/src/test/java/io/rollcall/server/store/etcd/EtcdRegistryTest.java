package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.cluster.ownership.SlotRules;
import io.rollcall.server.cluster.ownership.SteppedGateway;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.testing.ScriptedNamespace;
import io.rollcall.server.testing.SharedEtcd;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests on a real etcd that a gateway never starts on an incomplete registry, such as an unfinished import (D3). */
class EtcdRegistryTest {
    private final SecureRandom random = new SecureRandom();
    private final EtcdKeys keys = new EtcdKeys("/" + UUID.randomUUID() + "/");
    private final EtcdClient etcd = new EtcdClient(new EtcdAddress(
            SharedEtcd.get().addresses(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()));
    private final EtcdRegistry registry = new EtcdRegistry(etcd, keys.prefix());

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
                    if (method.getName().equals("txn") && sent.incrementAndGet() == number) {
                        action.execute();
                    }
                    return method.invoke(etcd, arguments);
                });
    }

    private void interruptImport(int txn) {
        Etcd failing = beforeTxn(txn, () -> {
            throw new EtcdException("the connection was lost", false, new IOException());
        });
        assertThatThrownBy(() -> new EtcdRegistry(failing, keys.prefix()).fill(backup("alpha", 150), random))
                .isInstanceOf(EtcdRegistry.UnfinishedException.class)
                .hasMessageContainingAll("the connection was lost", "Run rollcall-gateway restore again");
    }

    private Map<NamespaceName, StoredNamespace> startGateway(Etcd client) throws IOException {
        try (EtcdStore store = new SteppedGateway(
                        client,
                        keys.prefix(),
                        SeenRevision.in(dir, random),
                        SlotRules.of(Duration.ofSeconds(2), Duration.ofSeconds(1)),
                        random,
                        EtcdStore.TimeSource.real(System::nanoTime),
                        Runnable::run)
                .store) {
            return store.load();
        }
    }

    @Test
    void d3_anInterruptedImport_isRefused_untilAnotherImportReplacesIt() throws IOException {
        for (int txn = 2; txn <= 4; txn++) {
            interruptImport(txn);
            for (Executable use :
                    List.<Executable>of(() -> startGateway(etcd), registry::read, () -> registry.adopt(random))) {
                assertThatThrownBy(use::execute)
                        .hasMessageContainingAll("has not finished", "rollcall-gateway restore again");
            }
        }
        Map<NamespaceName, StoredNamespace> other = backup("beta", 2);
        registry.fill(other, random);
        assertThat(startGateway(etcd).keySet()).isEqualTo(other.keySet());
    }

    @Test
    void d3_anImportThatAnotherImportReplaced_writesNothingMore() throws IOException {
        Map<NamespaceName, StoredNamespace> other = backup("beta", 2);
        Etcd overtaken = beforeTxn(3, () -> interruptImport(2));
        assertThatThrownBy(() -> new EtcdRegistry(overtaken, keys.prefix()).fill(other, random))
                .hasMessageContaining("another import");
        assertThatThrownBy(() -> startGateway(etcd)).hasMessageContaining("has not finished");
    }

    @Test
    void d3_anImportThatBeginsWhileAGatewayStarts_stopsTheGateway() {
        assertThatThrownBy(() -> startGateway(beforeTxn(1, () -> interruptImport(3))))
                .hasMessageContaining("has not finished");
    }

    @Test
    void d3_keysWithoutARegistryId_areRefused_andKept() throws Exception {
        registry.fill(backup("alpha", 2), random);
        SharedEtcd.get().ctl("del", keys.meta().toStringUtf8());
        assertThatThrownBy(() -> startGateway(etcd)).hasMessageContainingAll("w/meta", "is missing", "import a backup");
        assertThatThrownBy(() -> registry.fill(backup("beta", 1), random)).hasMessageContaining("already has keys");

        SharedEtcd.get().ctl("put", keys.meta().toStringUtf8(), "0");
        registry.adopt(random);
        assertThat(startGateway(etcd)).containsOnlyKeys(new NamespaceName("alpha"));
    }

    @Test
    void d3_nodesWithoutTheirNamespace_areRefused() throws Exception {
        registry.fill(backup("alpha", 2), random);
        SharedEtcd.get().ctl("del", keys.commit(new NamespaceName("alpha")).toStringUtf8());
        assertThatThrownBy(() -> startGateway(etcd)).hasMessageContainingAll("w/ns/alpha", "is missing");
    }

    @Test
    void d3_anEmbeddedRegistryThatWasNotImported_isNotReplacedByAnEmptyOne() throws IOException {
        Files.createFile(dir.resolve("registry.db"));
        assertThatThrownBy(() -> startGateway(etcd)).hasMessageContainingAll("registry.db", "rollcall-gateway restore");
        registry.fill(backup("alpha", 1), random);
        assertThat(startGateway(etcd)).hasSize(1);
    }
}
