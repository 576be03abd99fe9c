package io.rollcall.server.store.etcd;

import static io.rollcall.server.testing.Eventually.await;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.RegistryStore.Follower;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.registry.Tenure;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A store as a gateway uses it: followed, and with its claims kept alive. Its clock moves only when the store pauses or
 * the test waits for ownership, and its lease outlasts the test, so a slow machine causes no timeout.
 */
final class OpenStore implements Follower, AutoCloseable {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final Duration TTL = Duration.ofMinutes(10);

    final EtcdStore store;
    /** What it was told of others' commits, the namespace before each entry. */
    final List<Told> told = new CopyOnWriteArrayList<>();

    final List<Map<NamespaceName, StoredNamespace>> reloads = new CopyOnWriteArrayList<>();
    /** By which it decides for alpha; null: another one does. */
    volatile @Nullable Tenure tenure;

    private final TestTicker clock = new TestTicker();
    private final ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();

    record Told(NamespaceName namespace, long branch, LogEntry entry) {}

    OpenStore(Etcd etcd, String prefix, Path directory) throws IOException {
        SecureRandom random = new SecureRandom();
        store = EtcdStore.open(
                etcd,
                prefix,
                SeenRevision.in(directory, random),
                SlotRules.of(TTL, Duration.ofSeconds(3)),
                random,
                new EtcdStore.Waiting() {
                    @Override
                    public long nanos() {
                        return clock.nanos();
                    }

                    @Override
                    public void pause(Duration time) {
                        clock.advance(time);
                    }
                },
                ticks);
        store.load();
        store.follow(this);
        var unused = ticks.scheduleWithFixedDelay(this::tick, 0, 50, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            store.tick();
        } catch (IOException e) {
            System.out.println("tick: " + e.getMessage());
        }
    }

    OpenStore awaitTenure() {
        await().pollInterval(Duration.ofMillis(20)).until(() -> {
            clock.advance(Duration.ofMillis(100));
            return tenure != null;
        });
        return this;
    }

    /** Returns the branch of its commits in alpha. */
    long branch() {
        return store.branch(store.slot(ALPHA));
    }

    @Override
    public void decides(int slot, Tenure by) {
        if (slot == store.slot(ALPHA)) {
            tenure = by;
        }
    }

    @Override
    public CompletableFuture<Void> standsBy(int slot) {
        if (slot == store.slot(ALPHA)) {
            tenure = null;
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void committed(NamespaceName namespace, long branch, List<LogEntry> entries) {
        entries.forEach(entry -> told.add(new Told(namespace, branch, entry)));
    }

    @Override
    public void reloaded(Map<NamespaceName, StoredNamespace> namespaces) {
        reloads.add(namespaces);
    }

    /** Ends without letting go, as a crash does. */
    void crash() {
        ticks.shutdownNow();
    }

    @Override
    public void close() {
        ticks.shutdownNow();
        store.close();
    }
}
