package io.rollcall.server.cluster.ownership;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.net.HostPort;
import io.rollcall.peer.HeartbeatAgesReply;
import io.rollcall.peer.HeartbeatAgesRequest;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.ManualNoOwnerRetry;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.forward.AwaitOwnerInterceptor;
import io.rollcall.server.cluster.forward.ForwardedHeartbeatService;
import io.rollcall.server.cluster.forward.HeldCall;
import io.rollcall.server.cluster.membership.Reachability;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.CommandOutcome;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.ReportLeader;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.registry.SteppedRegistry;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.registry.liveness.ManualSweeper;
import io.rollcall.server.registry.liveness.TestLease;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.FakeEtcd;
import io.rollcall.server.store.etcd.ReplicaFreshness;
import io.rollcall.server.store.etcd.StoreInternals;
import io.rollcall.server.testing.ManualCall;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic, single-threaded simulation of several gateways that share one etcd. It runs the real registry,
 * leases and store against a fake etcd, and injects these faults:
 *
 * <ul>
 * <li>Requests are lost before or after they take effect, or take effect late.
 * <li>etcd runs out of space, and may apply a write that it reports as failed.
 * <li>etcd leases expire early, and etcd temporarily loses its quorum.
 * <li>Watches lag, deliver duplicates and miss compacted events.
 * <li>Gateways crash, shut down, pause, or are partitioned in the middle of a commit. Their clocks drift by up to 1%.
 * <li>A gateway's disk is full or hangs ({@link SimulatedDisk}).
 * <li>Replicas become stale, and compare their state with peers ({@link FreshnessChecker}, {@link ReadChecker}).
 * <li>Credentials are revoked while a call is waiting at a gateway.
 * <li>An owner's report of the time since each node's last heartbeat (a "digest") arrives late.
 * </ul>
 *
 * <p>Every state that a gateway exposes, every reply and every audit record is checked against the content of etcd.
 */
final class ClusterSimulation {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final CallIdentity CALLER =
            new CallIdentity(new Caller.OperatorCaller(ALPHA, "admin"), "", "", "", "");
    private static final long MILLI = 1_000_000;
    private static final long STEP = 100 * MILLI;
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final Duration GRACE = Duration.ofSeconds(1);
    private static final SlotRules RULES = new SlotRules(2, TTL, GRACE, Duration.ofSeconds(3));
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Settings SETTINGS = TestSettings.DEFAULTS
            .with(Setting.HEARTBEAT_INTERVAL, Duration.ofMillis(500))
            .with(Setting.NODE_TIMEOUT, TIMEOUT)
            .with(Setting.FAILED_RETENTION, Duration.ofSeconds(2));
    private static final Duration NO_OWNER_TIMEOUT = TTL.plusSeconds(2);
    private static final int GATEWAYS = 3;
    private static final int NODES = 5;
    private static final int MAX_RECOVERY_STEPS = 3_000;
    private static final int MAX_REPORTED_EVENTS = 60;

    private final Random random;
    private final FakeEtcd etcd = new FakeEtcd(this::onWrite);
    private final SpaceQuota space;
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final Gateway[] gateways = new Gateway[GATEWAYS];
    private final Client[] clients = new Client[NODES];
    /** Delayed requests that etcd has not received yet. */
    private final List<TxnRequest> delayedRequests = new ArrayList<>();
    /** The log entries that etcd has committed, by namespace revision. Gateways are checked against these entries. */
    private final TreeMap<Long, Committed> truth = new TreeMap<>();

    private final ElectionChecker elections = new ElectionChecker(this::require);
    private final FreshnessChecker staleness = new FreshnessChecker(this::require);
    private final ReadChecker reads = new ReadChecker(this::require, () -> truth.isEmpty() ? 0 : truth.lastKey());
    private final Map<Session, Long> endedAt = new HashMap<>();
    /** For each history branch (comparable to a PostgreSQL timeline), the id of the gateway that started the branch. */
    private final Map<Long, String> branches = new HashMap<>();

    private final List<String> events = new ArrayList<>();
    private long now = 1_000_000 * MILLI;
    private long quorumRestoredAt;
    private int takeovers;
    private @Nullable GuaranteeViolation violation;
    private boolean isConverging;
    private boolean isSweeping = true;

    /** @param by the id of the gateway that committed the entry */
    private record Committed(LogEntry entry, String by) {}

    private record Session(int node, long incarnation) {}

    ClusterSimulation(long seed) {
        this.random = new Random(seed);
        this.space = new SpaceQuota(etcd, random, () -> now, this::logEvent);
        for (int i = 0; i < GATEWAYS; i++) {
            gateways[i] = new Gateway(i);
        }
        for (int i = 0; i < NODES; i++) {
            clients[i] = new Client(i);
        }
    }

    /** A seeded generator, so that ids are the same in every run. */
    private static final class SeededRandom extends SecureRandom {
        private static final long serialVersionUID = 1;
        private final Random random;

        SeededRandom(long seed) {
            random = new Random(seed);
        }

        @Override
        public long nextLong() {
            return random.nextLong();
        }

        @Override
        public void nextBytes(byte[] bytes) {
            random.nextBytes(bytes);
        }
    }

    /** Thrown when a run violates a guarantee. */
    static final class GuaranteeViolation extends AssertionError {
        private static final long serialVersionUID = 1;

        GuaranteeViolation(String message) {
            super(message);
        }
    }

    private static final class Killed extends IllegalStateException {
        private static final long serialVersionUID = 1;
    }

    private void logEvent(String event) {
        events.add((now / MILLI - 1_000_000) + " ms  " + event);
    }

    /**
     * Checks a guarantee. The first violation is recorded and thrown at the end of the run, because the code under test
     * might catch an exception thrown here.
     */
    private void require(boolean condition, String message) {
        if (!condition && violation == null) {
            int first = Math.max(0, events.size() - MAX_REPORTED_EVENTS);
            violation = new GuaranteeViolation(
                    message + "\n  " + String.join("\n  ", events.subList(first, events.size())));
        }
    }

    /** Builds the message only on a violation, for the checks that run most often. */
    private void require(boolean condition, Supplier<String> message) {
        if (!condition) {
            require(false, message.get());
        }
    }

    private boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /**
     * Runs the given number of 100 ms steps while injecting faults, and then lets the gateways converge without faults.
     * Returns how many times any gateway became the namespace's owner.
     */
    int run(int steps) {
        for (int i = 0; i < steps; i++) {
            step(true);
        }
        quorumRestoredAt = 0;
        for (Gateway gateway : gateways) {
            gateway.heal();
        }
        // Clients stop sending requests now, so only requests that are already in flight can cause changes.
        isConverging = true;
        requireProgressDespiteUnfitGateways();
        Arrays.stream(gateways).forEach(gateway -> gateway.disk.repair());
        isSweeping = false;
        for (int i = 0; i < 100; i++) {
            step(false);
        }
        // etcd still loses some responses. Several in a row can block a gateway for long enough to make it stale.
        for (int i = 0; i < 100 && Arrays.stream(gateways).anyMatch(Gateway::isStale); i++) {
            step(false);
        }
        long last = truth.isEmpty() ? 0 : truth.lastKey();
        for (Gateway gateway : gateways) {
            require(
                    gateway.revision() == last,
                    gateway + " ended at revision " + gateway.revision() + ", but etcd is at revision " + last);
            require(!gateway.isStale(), "R2: " + gateway + " stays stale after the last fault");
        }
        truth.forEach((revision, committed) -> requireAudited(revision, committed.by()));
        if (violation != null) {
            throw violation;
        }
        return takeovers;
    }

    /** Checks that a write succeeds and that all idle nodes then expire, provided that one gateway is fit. */
    private void requireProgressDespiteUnfitGateways() {
        List<Gateway> fit = Arrays.stream(gateways)
                .filter(gateway -> gateway.disk.isFit() && !gateway.isLeaving)
                .toList();
        if (fit.isEmpty() || fit.size() == GATEWAYS) {
            return;
        }
        Gateway edge = fit.getFirst();
        long before = truth.isEmpty() ? 0 : truth.lastKey();
        CompletableFuture<?> write = CompletableFuture.failedFuture(NamespaceRegistry.notOwner());
        for (int i = 0; i < MAX_RECOVERY_STEPS; i++) {
            step(false);
            if (edge.process == null) {
                continue;
            }
            NamespaceState state = edge.process.registry.registry().of(ALPHA).state();
            if (write.isCompletedExceptionally()) {
                write = clients[0].registerAgain(edge.process);
            } else if (write.isDone()
                    && state.revision() > before
                    && state.nodes().values().stream().noneMatch(Node::isLive)) {
                return;
            }
        }
        require(false, "although " + edge + " is fit, writes fail or dead nodes do not expire");
    }

    private void requireAudited(long revision, String by) {
        for (Gateway gateway : gateways) {
            if (gateway.id.equals(by)) {
                require(
                        gateway.auditLog.contains(revision),
                        "revision " + revision + " is missing from the audit log of " + gateway);
            }
        }
    }

    private void step(boolean withFaults) {
        now += STEP;
        if (withFaults) {
            injectFaults();
        }
        if (hasQuorum()) {
            etcd.expire(now, withFaults && chance(0.003));
            if (chance(0.3)) {
                delayedRequests.forEach(etcd::txn);
                delayedRequests.clear();
            }
        }
        for (Gateway gateway : gateways) {
            gateway.checkFreshness();
            gateway.step();
        }
        if (!isConverging) {
            for (Client client : clients) {
                client.step();
            }
        }
    }

    private boolean hasQuorum() {
        return now >= quorumRestoredAt;
    }

    private void injectFaults() {
        if (chance(0.004)) {
            quorumRestoredAt = now + (1 + random.nextInt(60)) * STEP;
            logEvent("no quorum for " + (quorumRestoredAt - now) / MILLI + " ms");
        }
        if (chance(0.01)) {
            etcd.compactTo(etcd.revision() - random.nextInt(20));
        }
        Gateway victim = gateways[random.nextInt(GATEWAYS)];
        if (chance(0.01)) {
            victim.kill();
        } else if (chance(victim.isLeaving ? 0.2 : 0.005)) {
            victim.terminate();
        } else if (chance(0.01)) {
            victim.pausedUntil = now + random.nextInt(80) * STEP;
            logEvent(victim + " is paused for " + (victim.pausedUntil - now) / MILLI + " ms");
        } else if (chance(0.02)) {
            victim.watchDelayedUntil = now + random.nextInt(40) * STEP;
            logEvent(victim + " receives no watch events for " + (victim.watchDelayedUntil - now) / MILLI + " ms");
        } else if (chance(0.01)) {
            victim.partitionedUntil = now + random.nextInt(80) * STEP;
            logEvent(victim + " is partitioned from etcd for " + (victim.partitionedUntil - now) / MILLI + " ms");
        } else if (chance(0.01)) {
            victim.peersUnreachableUntil = now + random.nextInt(120) * STEP;
            logEvent(victim + " reports that it reaches no peer for " + (victim.peersUnreachableUntil - now) / MILLI
                    + " ms");
        } else if (chance(0.005)) {
            logEvent(victim + " has the defect " + victim.disk.change(random));
        }
    }

    /**
     * Advances the simulation by {@code nanos}. Called while one gateway is blocked, to let the other gateways keep
     * running.
     */
    private void advance(long nanos) {
        for (long left = nanos; left > 0; left -= STEP) {
            step(!isConverging);
        }
    }

    /** Called for each value that is written to etcd. If the value is a commit, checks and records its changes. */
    private void onWrite(KeyValue value) {
        try {
            StoreInternals.DecodedCommit commit =
                    StoreInternals.decode(keys, value).orElse(null);
            if (commit == null) {
                return;
            }
            String by = branches.getOrDefault(commit.branch(), "nobody");
            long expected = truth.isEmpty() ? 1 : truth.lastKey() + 1;
            require(
                    commit.firstRevision() == expected,
                    "B: revision " + commit.firstRevision() + " was written, but " + expected + " was expected");
            for (LogEntry entry : commit.entries()) {
                truth.put(entry.revision(), new Committed(entry, by));
                elections.committed(entry.change());
                staleness.committed(entry.revision(), now);
                entry.change().ended().ifPresent(end -> end(entry.change(), end));
            }
            logEvent("etcd has revision " + commit.revision() + " by " + by + " "
                    + commit.entries().size());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Records the time at which a session ended. If the session expired, checks that the node timeout has elapsed since
     * the session's last acknowledged heartbeat (T1).
     */
    private void end(Change change, SessionEnd end) {
        int node = change instanceof Change.NodeChanged changed
                ? changed.node().id().value()
                : ((Change.NodeRemoved) change).node().value();
        Session session = new Session(node, end.incarnation().number());
        endedAt.put(session, now);
        if (end.reason() == SessionEnd.Reason.EXPIRED) {
            Client client = clients[node];
            long sinceHeartbeat = now - client.acknowledged.getOrDefault(session, 0L);
            require(
                    sinceHeartbeat >= TIMEOUT.toNanos() / 100 * 98,
                    "T1: " + session + " expired " + sinceHeartbeat / MILLI + " ms after an acknowledged heartbeat");
        }
    }

    /** A simulated gateway. The gateway's id and audit log persist when its process exits and restarts. */
    private final class Gateway implements EtcdStore.TimeSource {
        private final int index;
        private final String id;
        private final double clockRate;
        private final Set<Long> auditLog = new TreeSet<>();
        private final SimulatedDisk disk = new SimulatedDisk();
        private @Nullable Process process;
        private long pausedUntil;
        private long partitionedUntil;
        /** The time until which this gateway's watch delivers no events. */
        private long watchDelayedUntil;

        private long startAt;
        private boolean isBusy;
        private long peersUnreachableUntil;
        private boolean isLeaving;

        Gateway(int index) {
            this.index = index;
            this.clockRate = 1 + (random.nextDouble() - 0.5) / 50;
            this.id = "gateway-" + index;
        }

        /** One process of a gateway, with the in-memory state that is lost when the process exits. */
        private final class Process implements AuditSink, RegistryListener {
            private final Connection connection = new Connection(Gateway.this);
            private final Leases leases = new Leases(Gateway.this);
            private final SteppedGateway cluster;
            private final SteppedRegistry registry;
            private final ManualSweeper sweeper;
            private final ManualNoOwnerRetry retryPolicy = new ManualNoOwnerRetry(NO_OWNER_TIMEOUT, Gateway.this);
            private long exposedRevision;
            private List<Long> intended = List.of();

            /**
             * For each node, the time of this process's last contact with the node, on this gateway's clock. A contact
             * is either a heartbeat or a change to the node's record.
             */
            private final Map<NodeId, Long> lastContactAt = new HashMap<>();

            private long leasesFrom;
            private List<HeartbeatAgesReply> digestsInFlight = List.of();

            Process() throws IOException {
                cluster = new SteppedGateway(
                        connection,
                        keys.prefix(),
                        StoreInternals.newGateway(id),
                        RULES,
                        new SeededRandom(random.nextLong()),
                        Gateway.this,
                        Runnable::run);
                cluster.publisher.advertise(id, id);
                cluster.publisher.advertisePeerPort(new HostPort(id, 1), id);
                registry = new SteppedRegistry(
                        cluster.store, disk.onDisk(this), List.of(ALPHA), List.of(leases, this), Gateway.this);
                exposedRevision = registry.registry().of(ALPHA).state().revision();
                sweeper = new ManualSweeper(registry.registry(), leases, SETTINGS, Gateway.this);
            }

            ReplicaFreshness freshness() {
                return cluster.store.freshness();
            }

            CompletableFuture<Boolean> heartbeat(NodeId node, long incarnation) {
                lastContactAt.put(node, read());
                return TestLease.renew(leases, ALPHA, node, incarnation);
            }

            /**
             * Simulates this gateway polling the owner for the time since each node's last heartbeat, with a delayed
             * reply. Each call first applies the reply to the previous poll, even if this gateway has since become the
             * owner. The call then sends the next poll.
             */
            void exchangeDigests() {
                digestsInFlight.forEach(reply -> ForwardedHeartbeatService.storeHeartbeatAges(reply, leases));
                ManualCall<HeartbeatAgesReply, HeartbeatAgesReply> call = new ManualCall<>(reply -> reply);
                owner().filter(owner -> owner != this)
                        .ifPresent(owner -> new ForwardedHeartbeatService(
                                        owner.registry.registry(),
                                        owner.leases,
                                        TestLease.renewer(owner.leases),
                                        () -> false,
                                        Runnable::run)
                                .heartbeatAges(HeartbeatAgesRequest.getDefaultInstance(), call));
                digestsInFlight = call.responses;
                registry.registry().of(ALPHA).state().nodes().values().forEach(this::requireRenewedByItsNode);
            }

            private void requireRenewedByItsNode(Node node) {
                long sinceContact = read() - Math.max(leasesFrom, lastContactAt.getOrDefault(node.id(), 0L));
                TestLease.heartbeatAge(leases, ALPHA, node.session())
                        .ifPresent(sinceHeartbeat -> require(
                                sinceHeartbeat >= sinceContact,
                                "T2: the lease of node " + node.id() + " was renewed without a heartbeat"));
            }

            /** Returns the process that this gateway considers the owner, if that process is reachable. */
            Optional<Process> owner() {
                if (registry.registry().of(ALPHA).isOwner()) {
                    return Optional.of(this);
                }
                String ownerId = cluster.slots.owner(ALPHA);
                return Arrays.stream(gateways)
                        .filter(gateway -> gateway.id.equals(ownerId) && gateway.isReachable() && !gateway.isBusy)
                        .map(gateway -> gateway.process)
                        .filter(Objects::nonNull)
                        .findFirst();
            }

            @Override
            public void promoted(NamespaceName namespace, NamespaceState state, Ownership ownership) {
                takeovers++;
                leasesFrom = read() + ownership.credit().toNanos();
                branches.put(state.branches().current(), id);
                logEvent(Gateway.this + " is promoted at revision " + state.revision());
            }

            @Override
            public void demoted(NamespaceName namespace) {
                logEvent(Gateway.this + " is demoted");
            }

            /**
             * Checks D2 and W1: a gateway exposes only log entries that have been committed to etcd, and the revision
             * that it exposes never decreases.
             */
            @Override
            public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
                if (connection.isDead) {
                    return;
                }
                for (LogEntry entry : entries) {
                    if (entry.change() instanceof Change.NodeChanged changed) {
                        lastContactAt.put(changed.node().id(), read());
                    }
                    Committed committed = truth.get(entry.revision());
                    require(
                            committed != null && committed.entry().equals(entry),
                            () -> "D2: " + Gateway.this + " exposes " + entry + ", but etcd has " + committed);
                }
                require(
                        after.revision() >= exposedRevision,
                        () -> "W1: " + Gateway.this + " regressed to revision " + after.revision());
                exposedRevision = after.revision();
                elections.exposed(after);
            }

            @Override
            public void recordIntent(List<CommandOutcome> outcomes) {
                intended = outcomes.stream()
                        .flatMap(outcome -> outcome.entries().stream())
                        .map(LogEntry::revision)
                        .toList();
                auditLog.addAll(intended);
            }

            @Override
            public void retract() {
                if (!connection.isDead) {
                    logEvent(Gateway.this + " retracts " + intended);
                    intended.forEach(auditLog::remove);
                }
            }

            @Override
            public void recordRefusal(CommandOutcome outcome) {}

            @Override
            public void probe() {}
        }

        @Override
        public String toString() {
            return "gateway " + index;
        }

        boolean isReachable() {
            return process != null && now >= pausedUntil;
        }

        boolean isStale() {
            return process != null && !process.freshness().age().isZero();
        }

        boolean isPartitioned() {
            return now < partitionedUntil || !hasQuorum();
        }

        void heal() {
            pausedUntil = 0;
            partitionedUntil = 0;
            watchDelayedUntil = 0;
            startAt = 0;
        }

        void kill() {
            if (process != null) {
                logEvent(this + " crashes");
                end(process);
            }
        }

        /**
         * Shuts down gracefully, so that another gateway can take over immediately. This method must usually be called
         * twice: the first call gives up the gateway's namespaces, and the second stops the process.
         */
        void terminate() {
            Process running = process;
            if (running != null && !isBusy && now >= pausedUntil) {
                if (!isLeaving && chance(0.8)) {
                    logEvent(this + " releases its slots");
                    isLeaving = true;
                    running.cluster.publisher.reportLeaving();
                    running.cluster.slots.leave();
                    return;
                }
                logEvent(this + " shuts down");
                isBusy = true;
                try {
                    running.cluster.store.close();
                    end(running);
                } catch (Killed _) {
                    logEvent(this + " is killed during shutdown");
                } finally {
                    isBusy = false;
                }
            }
        }

        private Reachability reachability() {
            if (now >= peersUnreachableUntil || isConverging) {
                return Reachability.FULL;
            }
            return new Reachability(
                    Arrays.stream(gateways).map(other -> other.id + ":1").collect(Collectors.toSet()), Set.of());
        }

        private void end(Process ended) {
            ended.connection.isDead = true;
            process = null;
            isLeaving = false;
            startAt = now + random.nextInt(60) * STEP;
        }

        /** Runs the etcd probe and the comparison with a peer, which continue while the other threads are blocked. */
        void checkFreshness() {
            Process running = process;
            if (running == null || now < pausedUntil) {
                return;
            }
            ReplicaFreshness freshness = running.freshness();
            staleness.exposed(revision(), freshness, now);
            if (!isPartitioned() && now / STEP % 3 == index) {
                try {
                    freshness.probe();
                } catch (EtcdException e) {
                    throw new AssertionError("reads fail only during a partition", e);
                }
            }
            if (freshness.isOverdue()) {
                Gateway peer = gateways[random.nextInt(GATEWAYS)];
                if (peer != this && peer.isReachable()) {
                    freshness.compareWith(peer.process.freshness().latestChanges());
                    staleness.compared(revision(), freshness, peer.revision(), peer.process.freshness(), now);
                }
            }
        }

        void step() {
            if (isBusy || now < pausedUntil || (process == null && now < startAt)) {
                return;
            }
            isBusy = true;
            try {
                if (process == null) {
                    process = new Process();
                    logEvent(this + " starts at revision " + revision());
                }
                Process running = process;
                running.connection.deliver();
                running.cluster.publisher.reportReachability(reachability());
                running.cluster.publisher.reportWritable(disk.seemsWritable());
                running.cluster.tick();
                running.registry.turn();
                running.retryPolicy.runDueRetries();
                if (running == process && chance(0.1)) {
                    running.exchangeDigests();
                }
                if (isSweeping) {
                    running.sweeper.sweep();
                }
                running.registry
                        .registry()
                        .of(ALPHA)
                        .barrier()
                        .verifyPositions(() -> running.cluster.store.readRevision(ALPHA));
            } catch (Killed | IOException e) {
                logEvent(this + " failed: " + e.getMessage());
            } finally {
                isBusy = false;
            }
        }

        long revision() {
            return process == null
                    ? -1
                    : process.registry.registry().of(ALPHA).state().revision();
        }

        @Override
        public long read() {
            return (long) (now * clockRate);
        }

        @Override
        public void pause(Duration time) {
            Process waiting = process;
            advance(time.toNanos());
            if (waiting != process) {
                throw new Killed();
            }
        }
    }

    /** A gateway's connection to etcd. */
    private final class Connection implements Etcd {
        private final Gateway gateway;
        private boolean isDead;
        private final List<Watcher> watchers = new ArrayList<>();

        Connection(Gateway gateway) {
            this.gateway = gateway;
        }

        /** A watch that delivers events only when the simulated network allows delivery. */
        private final class Watcher implements Etcd.WatchHandle {
            private final ByteString prefix;
            private final Listener listener;
            private long next;
            private boolean isClosed;

            Watcher(ByteString prefix, long from, Listener listener) {
                this.prefix = prefix;
                this.next = from;
                this.listener = listener;
            }

            void report(int maxEvents) {
                if (next <= etcd.compactedTo()) {
                    isClosed = true;
                    listener.compacted(etcd.compactedTo() + 1);
                    return;
                }
                long revision = etcd.revision();
                List<Event> events = etcd.since(prefix, next);
                List<Event> delivered = events.subList(0, Math.min(maxEvents, events.size()));
                if (!delivered.isEmpty()) {
                    long last = delivered.getLast().getKv().getModRevision();
                    // If some events of the last delivered revision may still be undelivered, start the next delivery
                    // at that same revision. Occasionally repeat the revision even if it is complete, to simulate
                    // duplicate events.
                    next = delivered.size() == events.size() && !chance(0.1) ? last + 1 : last;
                    listener.changed(delivered);
                }
                if (!isClosed && delivered.size() == events.size()) {
                    listener.progressed(revision);
                }
            }

            @Override
            public void close() {
                isClosed = true;
            }
        }

        void deliver() {
            if (!gateway.isPartitioned() && now >= gateway.watchDelayedUntil && !chance(0.2)) {
                for (Watcher watcher : List.copyOf(watchers)) {
                    if (!watcher.isClosed) {
                        watcher.report(1 + random.nextInt(20));
                    }
                }
                watchers.removeIf(watcher -> watcher.isClosed);
            }
        }

        private void requireReachable() throws EtcdException {
            if (isDead) {
                throw new Killed();
            }
            if (gateway.isPartitioned()) {
                advance(random.nextInt(20) * STEP);
                throw lost();
            }
        }

        private EtcdException lost() {
            if (isDead) {
                throw new Killed();
            }
            return new EtcdException("no response", false, new IOException("in a simulation"));
        }

        @Override
        public RangeResponse range(RangeRequest request) throws EtcdException {
            requireReachable();
            return etcd.range(request);
        }

        @Override
        public TxnResponse txn(TxnRequest request) throws EtcdException {
            if (gateway.isPartitioned() && chance(0.2)) {
                delayedRequests.add(request);
            }
            requireReachable();
            if (!isConverging) {
                space.check(request);
            }
            if (chance(0.02)) {
                delayedRequests.add(request);
                throw lost();
            }
            if (chance(0.02)) {
                throw lost();
            }
            TxnResponse response = etcd.txn(request);
            if (chance(0.03)) {
                advance(random.nextInt(20) * STEP);
                throw lost();
            }
            if (isDead) {
                throw new Killed();
            }
            return response;
        }

        @Override
        public void compact(long revision) {}

        @Override
        public long grant(long seconds) throws EtcdException {
            requireReachable();
            return etcd.grant(Duration.ofSeconds(seconds).toNanos(), now);
        }

        @Override
        public long keepAlive(long lease) throws EtcdException {
            requireReachable();
            return etcd.keepAlive(lease, now) ? TTL.toSeconds() : 0;
        }

        @Override
        public void revoke(long lease) throws EtcdException {
            requireReachable();
            etcd.revoke(lease);
        }

        @Override
        public WatchHandle watch(ByteString prefix, long from, Listener listener) {
            Watcher watcher = new Watcher(prefix, from, listener);
            if (prefix.equals(keys.watched())) {
                watchers.add(watcher);
            } else {
                // A watch on any other prefix is a read of the commit history. The caller blocks until the events
                // arrive, so deliver all of them immediately.
                watcher.report(Integer.MAX_VALUE);
            }
            return watcher;
        }

        @Override
        public void close() {}
    }

    /**
     * A node that registers, sends heartbeats, sometimes stops sending them, and acts on the replies that it receives.
     */
    private final class Client {
        private final int node;
        private final Map<Session, Long> acknowledged = new HashMap<>();
        private long incarnation = 1;
        private boolean isRegistered;
        private long idleUntil;
        private long revokedUntil;
        /**
         * The gateway that this client calls. As with a real client, the target does not change for as long as calls
         * succeed.
         */
        private Gateway target = gateways[random.nextInt(GATEWAYS)];

        private @Nullable PendingCall pending;

        Client(int node) {
            this.node = node;
        }

        /**
         * @param term the term in which the node reports itself as leader, or 0 if the request is not a leader report
         * @param termBefore the highest accepted term at the time the request was sent
         */
        private record PendingCall(CompletableFuture<?> reply, long incarnation, long at, long term, long termBefore) {
            PendingCall(CompletableFuture<?> reply, long incarnation, long at) {
                this(reply, incarnation, at, 0, 0);
            }
        }

        void step() {
            if (pending != null) {
                checkReply(pending);
            }
            if (pending != null && now - pending.at() > 30 * STEP) {
                pending = null; // deadline exceeded
                switchGateway();
            }
            if (chance(0.005)) {
                revokedUntil = now + random.nextInt(20) * STEP;
            }
            if (pending != null || now < idleUntil || now < revokedUntil || chance(0.5)) {
                return;
            }
            if (chance(0.01)) {
                idleUntil = now + random.nextInt(120) * STEP;
                return;
            }
            Gateway.Process process = target.process;
            if (process == null || !target.isReachable()) {
                switchGateway();
            } else if (!target.isBusy) {
                try {
                    sendRequest(process);
                } catch (Killed _) {
                    switchGateway();
                }
            }
        }

        private void switchGateway() {
            target = gateways[random.nextInt(GATEWAYS)];
            if (chance(0.1)) {
                idleUntil = now + random.nextInt(50) * STEP;
            }
        }

        private void sendRequest(Gateway.Process edge) {
            if (chance(0.1)) {
                reads.read(node, edge.registry.registry().of(ALPHA), chance(0.1));
            }
            long current = incarnation;
            if (!isRegistered) {
                acknowledged.merge(new Session(node, current), 0L, Math::max);
                pending = new PendingCall(
                        change(
                                edge,
                                Registrations.command(
                                        node, current, SETTINGS.leaseTiming().orElseThrow())),
                        current,
                        now);
            } else if (chance(0.1)) {
                long before = elections.term();
                // Pick a term close to the highest term accepted so far, so that some leader reports are stale or
                // conflicting.
                long term = Math.max(1, before + random.nextInt(3) - 1);
                pending = new PendingCall(
                        change(edge, Registrations.report(node, current, term)), current, now, term, before);
            } else if (chance(0.05)) {
                change(
                        edge,
                        Registrations.command(
                                node, current + 1, SETTINGS.leaseTiming().orElseThrow()));
                incarnation++;
                isRegistered = false;
            } else {
                pending = new PendingCall(
                        forward(edge, owner -> owner.heartbeat(NodeId.of(node), current)), current, now);
            }
            if (pending != null) {
                checkReply(pending);
            }
        }

        CompletableFuture<?> registerAgain(Gateway.Process edge) {
            revokedUntil = 0;
            return change(
                    edge,
                    Registrations.command(
                            node, ++incarnation, SETTINGS.leaseTiming().orElseThrow()));
        }

        private <R> CompletableFuture<R> change(Gateway.Process edge, Command<R> command) {
            return forward(edge, owner -> {
                NamespaceRegistry atOwner = owner.registry.registry().of(ALPHA);
                return reads.relay(node, edge.registry.registry().of(ALPHA), atOwner, atOwner.submit(CALLER, command));
            });
        }

        /**
         * Simulates forwarding. {@code edge} is the gateway that the client called. That gateway sends the request to
         * the gateway that it considers the owner, and retries while the result is {@code NOT_OWNER}.
         */
        private <R> CompletableFuture<R> forward(
                Gateway.Process edge, Function<Gateway.Process, CompletableFuture<R>> request) {
            AwaitOwnerInterceptor interceptor = new AwaitOwnerInterceptor(edge.retryPolicy.retry(), (_, _) -> {
                if (now < revokedUntil) {
                    throw Refusal.CREDENTIAL_REVOKED.because("in a simulation");
                }
            });
            return HeldCall.through(interceptor, () -> {
                require(
                        now >= revokedUntil,
                        "I2: a held call of node " + node + " was retried with revoked credentials");
                return edge.owner()
                        .map(request)
                        .orElseGet(() -> CompletableFuture.failedFuture(NamespaceRegistry.notOwner()));
            });
        }

        private void checkReply(PendingCall call) {
            CompletableFuture<?> reply = call.reply();
            if (!reply.isDone()) {
                return;
            }
            pending = null;
            if (reply.isCompletedExceptionally()) {
                switchGateway();
                return;
            }
            Session session = new Session(node, call.incarnation());
            Object result = reply.join();
            if (result instanceof RegisterNode.Registration registration) {
                Committed committed = truth.get(registration.node().revision());
                require(
                        committed != null,
                        () -> "D1: " + session + " received a registration reply for the uncommitted revision "
                                + registration.node().revision());
                isRegistered = call.incarnation() == incarnation;
                elections.registered(registration);
                return;
            }
            if (result instanceof ReportLeader.Report report) {
                if (report.accepted()) {
                    elections.accepted(NodeId.of(node), call.term(), call.termBefore());
                }
                return;
            }
            Long end = endedAt.get(session);
            if (Boolean.TRUE.equals(result)) {
                require(
                        end == null || end >= call.at(),
                        () -> "T2: a heartbeat of " + session + " was acknowledged after the session ended");
                acknowledged.put(session, call.at());
            } else {
                require(end != null, "T2: " + session + " was reported as ended, but etcd has no such change");
                incarnation++;
                isRegistered = false;
            }
        }
    }
}
