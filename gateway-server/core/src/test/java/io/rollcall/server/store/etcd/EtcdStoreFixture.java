package io.rollcall.server.store.etcd;

import static io.rollcall.server.testing.Eventually.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.ownership.SlotRules;
import io.rollcall.server.cluster.ownership.SteppedGateway;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.RegistryStore.Follower;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A test fixture that runs an {@link EtcdStore} as a gateway does: the store receives other gateways' commits and keeps
 * its etcd lease alive. A slow machine cannot cause timeouts, because the lease outlasts the test and the clock is
 * simulated. The clock advances only when the store sleeps or the test waits for ownership.
 */
final class EtcdStoreFixture implements Follower, AutoCloseable {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final Duration TTL = Duration.ofMinutes(10);

    final EtcdStore store;
    /** The log entries received from other gateways' commits, each with its namespace and history branch. */
    final List<ReceivedEntry> received = new CopyOnWriteArrayList<>();

    final List<Map<NamespaceName, StoredNamespace>> reloads = new CopyOnWriteArrayList<>();

    final List<NamespaceName> forgotten = new CopyOnWriteArrayList<>();

    /** The damage that was found when the registry was reloaded. */
    final Map<NamespaceName, String> damaged = new ConcurrentHashMap<>();
    /** This gateway's ownership of the namespace alpha, or null if this gateway is not the owner. */
    volatile @Nullable Ownership ownership;

    private final SteppedGateway gateway;
    private final Set<Integer> claimedSlots = ConcurrentHashMap.newKeySet();
    private final TestTicker clock = new TestTicker();
    private final ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();

    record ReceivedEntry(NamespaceName namespace, long branch, LogEntry entry) {}

    EtcdStoreFixture(Etcd etcd, String prefix, Path directory) throws IOException {
        SecureRandom random = new SecureRandom();
        gateway = new SteppedGateway(
                etcd,
                prefix,
                SeenRevision.in(directory, random),
                SlotRules.of(TTL, Duration.ofSeconds(3)),
                random,
                new EtcdStore.TimeSource() {
                    @Override
                    public long read() {
                        return clock.read();
                    }

                    @Override
                    public void pause(Duration time) {
                        clock.advance(time);
                    }
                },
                ticks);
        store = gateway.store;
        store.load();
        store.follow(this);
        ticks.scheduleWithFixedDelay(this::tick, 0, 50, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            gateway.tick();
        } catch (IOException e) {
            System.out.println("tick: " + e.getMessage());
        }
    }

    EtcdStoreFixture awaitOwnership() {
        await().pollInterval(Duration.ofMillis(20)).until(() -> {
            clock.advance(Duration.ofMillis(100));
            return ownership != null;
        });
        return this;
    }

    /** Waits until this gateway has claimed the slot of another namespace. Slots are claimed one after another. */
    EtcdStoreFixture awaitOwnership(NamespaceName namespace) {
        await().pollInterval(Duration.ofMillis(20)).until(() -> claimedSlots.contains(store.slot(namespace)));
        return this;
    }

    /**
     * Returns the ID of the history branch (comparable to a PostgreSQL timeline) on which this gateway commits changes
     * to the namespace "alpha".
     */
    long branch() {
        return store.branch(store.slot(ALPHA));
    }

    @Override
    public void promoted(int slot, Ownership gained) {
        claimedSlots.add(slot);
        if (slot == store.slot(ALPHA)) {
            ownership = gained;
        }
    }

    @Override
    public CompletableFuture<Void> demoted(int slot) {
        if (slot == store.slot(ALPHA)) {
            ownership = null;
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void committed(NamespaceName namespace, long branch, List<LogEntry> entries) {
        entries.forEach(entry -> received.add(new ReceivedEntry(namespace, branch, entry)));
    }

    @Override
    public void reloaded(Map<NamespaceName, StoredNamespace> namespaces) {
        reloads.add(namespaces);
    }

    @Override
    public void forgotten(NamespaceName namespace, long upTo) {
        forgotten.add(namespace);
    }

    @Override
    public void damaged(NamespaceName namespace, String problem) {
        damaged.put(namespace, problem);
    }

    @Override
    public void whenApplied(Runnable task) {
        task.run();
    }

    /** Simulates a crash by stopping the lease keepalives without giving up ownership of any namespace. */
    void crash() {
        stopTicks();
    }

    /**
     * Lets a running tick finish, so that it cannot write to etcd later. An interrupt would also make the client
     * replace the connection that the test is about to use.
     */
    private void stopTicks() {
        ticks.shutdown();
        Uninterruptibles.awaitTerminationUninterruptibly(ticks);
    }

    @Override
    public void close() {
        stopTicks();
        store.close();
    }
}
