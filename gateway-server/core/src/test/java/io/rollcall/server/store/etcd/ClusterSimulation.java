package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.net.HostPort;
import io.rollcall.peer.SilencesReply;
import io.rollcall.peer.SilencesRequest;
import io.rollcall.server.cluster.HeldCall;
import io.rollcall.server.cluster.HoldingInterceptor;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.config.TestSettings;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.SteppedPatience;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.identity.Caller;
import io.rollcall.server.liveness.Leases;
import io.rollcall.server.liveness.PassedHeartbeatsService;
import io.rollcall.server.liveness.SteppedSweeper;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.CommandOutcome;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.ReportLeader;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.registry.SteppedRegistry;
import io.rollcall.server.registry.Tenure;
import io.rollcall.server.testing.ManualCall;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Several gateways on one etcd, in one thread and on one clock: the real registry, leases and store, and an etcd with
 * character. Requests are lost before or after they take effect, or take effect late; leases end early; the watch is late,
 * repeats itself and loses what was compacted; there is no quorum for a while; gateways die, end, pause, and are cut off in
 * the middle of a commit. Their clocks run up to a per cent apart. Edges hold calls while credentials are withdrawn, and get the
 * owners' digests of silent nodes late.
 *
 * <p>Whatever a gateway shows, answers or keeps on record is compared at once with what etcd has.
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
    private static final Settings SETTINGS = TestSettings.INITIAL
            .with(Setting.HEARTBEAT_INTERVAL, Duration.ofMillis(500))
            .with(Setting.NODE_TIMEOUT, TIMEOUT)
            .with(Setting.FAILED_RETENTION, Duration.ofSeconds(2));
    private static final Duration PATIENCE = TTL.plusSeconds(2);
    private static final int GATEWAYS = 3;
    private static final int NODES = 5;
    private static final int MOST_TOLD = 60;

    private final Random random;
    private final FakeEtcd etcd = new FakeEtcd(this::written);
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final Gateway[] gateways = new Gateway[GATEWAYS];
    private final Client[] clients = new Client[NODES];
    /** Requests that etcd will get late. */
    private final List<TxnRequest> underWay = new ArrayList<>();
    /** What was committed, and when, by revision of the namespace. */
    private final TreeMap<Long, Committed> truth = new TreeMap<>();

    private final ElectionPromises elections = new ElectionPromises(this::require);
    private final Map<Session, Long> endedAt = new HashMap<>();
    /** Which gateway began each branch. */
    private final Map<Long, String> branches = new HashMap<>();

    private final List<String> events = new ArrayList<>();
    private long now = 1_000_000 * MILLI;
    private long quorumFrom;
    private int takeovers;
    private @Nullable Broken broken;
    private boolean isEnding;

    /** @param by the id of the gateway that committed it */
    private record Committed(LogEntry entry, String by) {}

    private record Session(int node, long incarnation) {}

    ClusterSimulation(long seed) {
        this.random = new Random(seed);
        for (int i = 0; i < GATEWAYS; i++) {
            gateways[i] = new Gateway(i);
        }
        for (int i = 0; i < NODES; i++) {
            clients[i] = new Client(i + 1);
        }
    }

    /** Ids that are the same in each run. */
    private static final class Seeded extends SecureRandom {
        private static final long serialVersionUID = 1;
        private final Random random;

        Seeded(long seed) {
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

    /** What is false about a run. */
    static final class Broken extends AssertionError {
        private static final long serialVersionUID = 1;

        Broken(String what) {
            super(what);
        }
    }

    private static final class Killed extends IllegalStateException {
        private static final long serialVersionUID = 1;
    }

    private void note(String what) {
        events.add((now / MILLI - 1_000_000) + " ms  " + what);
    }

    /** Keeps the first that does not hold: the code that runs may catch what is thrown. */
    private void require(boolean holds, String promise) {
        if (!holds && broken == null) {
            int first = Math.max(0, events.size() - MOST_TOLD);
            broken = new Broken(promise + "\n  " + String.join("\n  ", events.subList(first, events.size())));
        }
    }

    private boolean chance(double of) {
        return random.nextDouble() < of;
    }

    /** Runs for so many steps of 100 ms with faults, and then until all gateways agree. Returns how many takeovers there were. */
    int run(int steps) {
        for (int i = 0; i < steps; i++) {
            step(true);
        }
        quorumFrom = 0;
        for (Gateway gateway : gateways) {
            gateway.heal();
        }
        isEnding = true; // nothing changes any more but what is under way
        for (int i = 0; i < 100; i++) {
            step(false);
        }
        long last = truth.isEmpty() ? 0 : truth.lastKey();
        for (Gateway gateway : gateways) {
            require(gateway.revision() == last, gateway + " ends at " + gateway.revision() + ", etcd at " + last);
        }
        truth.forEach((revision, committed) -> requireOnRecord(revision, committed.by()));
        if (broken != null) {
            throw broken;
        }
        return takeovers;
    }

    private void requireOnRecord(long revision, String by) {
        for (Gateway gateway : gateways) {
            if (gateway.id.equals(by)) {
                require(gateway.record.contains(revision), "revision " + revision + " is not on record of " + gateway);
            }
        }
    }

    private void step(boolean withFaults) {
        now += STEP;
        if (withFaults) {
            misfortune();
        }
        if (hasQuorum()) {
            etcd.expire(now, withFaults && chance(0.003));
            if (chance(0.3)) {
                underWay.forEach(etcd::txn);
                underWay.clear();
            }
        }
        for (Gateway gateway : gateways) {
            gateway.step();
        }
        if (!isEnding) {
            for (Client client : clients) {
                client.step();
            }
        }
    }

    private boolean hasQuorum() {
        return now >= quorumFrom;
    }

    private void misfortune() {
        if (chance(0.004)) {
            quorumFrom = now + (1 + random.nextInt(60)) * STEP;
            note("no quorum for " + (quorumFrom - now) / MILLI + " ms");
        }
        if (chance(0.01)) {
            etcd.compactTo(etcd.revision() - random.nextInt(20));
        }
        Gateway one = gateways[random.nextInt(GATEWAYS)];
        if (chance(0.01)) {
            one.kill();
        } else if (chance(one.isLeaving ? 0.2 : 0.005)) {
            one.terminate();
        } else if (chance(0.01)) {
            one.pausedUntil = now + random.nextInt(80) * STEP;
            note(one + " is stopped for " + (one.pausedUntil - now) / MILLI + " ms");
        } else if (chance(0.02)) {
            one.lateUntil = now + random.nextInt(40) * STEP;
            note(one + " hears nothing of others for " + (one.lateUntil - now) / MILLI + " ms");
        } else if (chance(0.01)) {
            one.cutUntil = now + random.nextInt(80) * STEP;
            note(one + " is cut off from etcd for " + (one.cutUntil - now) / MILLI + " ms");
        } else if (chance(0.01)) {
            one.splitUntil = now + random.nextInt(120) * STEP;
            note(one + " reports that it reaches no peer for " + (one.splitUntil - now) / MILLI + " ms");
        }
    }

    /** Lets time pass while a gateway waits: the others go on. */
    private void pass(long nanos) {
        for (long left = nanos; left > 0; left -= STEP) {
            step(!isEnding);
        }
    }

    /** Each value that etcd takes. */
    private void written(KeyValue value) {
        if (keys.committed(value.getKey()).isEmpty()) {
            return;
        }
        try {
            Commit commit = Commit.read(ALPHA, value.getValue());
            String by = branches.getOrDefault(commit.branch(), "nobody");
            long due = truth.isEmpty() ? 1 : truth.lastKey() + 1;
            require(
                    commit.firstRevision() == due,
                    "B: revision " + commit.firstRevision() + " came where " + due + " was due");
            for (LogEntry entry : commit.entries(NodeMap.empty())) {
                truth.put(entry.revision(), new Committed(entry, by));
                elections.committed(entry.change());
                entry.change().ended().ifPresent(end -> end(entry.change(), end));
            }
            note("etcd has revision " + commit.revision() + " by " + by + " "
                    + commit.entries().size());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** T1, and when the session ended. */
    private void end(Change change, SessionEnd end) {
        int node = change instanceof Change.NodeChanged changed
                ? changed.node().id().value()
                : ((Change.NodeGone) change).node().value();
        Session session = new Session(node, end.incarnation().number());
        endedAt.put(session, now);
        if (end.reason() == SessionEnd.Reason.EXPIRED) {
            Client client = clients[node - 1];
            long silence = now - client.acknowledged.getOrDefault(session, 0L);
            require(
                    silence >= TIMEOUT.toNanos() / 100 * 98,
                    "T1: " + session + " expired " + silence / MILLI + " ms after an acknowledged heartbeat");
        }
    }

    /** A gateway: its process may end and be started again, its id and its record stay. */
    private final class Gateway implements EtcdStore.Waiting {
        private final int index;
        private final String id;
        private final double rate;
        private final Set<Long> record = new TreeSet<>();
        private @Nullable Process process;
        private long pausedUntil;
        private long cutUntil;
        /** Until when its watch is late. */
        private long lateUntil;

        private long startAt;
        private boolean isBusy;
        private long splitUntil;
        private boolean isLeaving;

        Gateway(int index) {
            this.index = index;
            this.rate = 1 + (random.nextDouble() - 0.5) / 50;
            this.id = "gateway-" + index;
        }

        /** What a process of a gateway has, and loses. */
        private final class Process implements AuditSink, RegistryListener {
            private final Connection connection = new Connection(Gateway.this);
            private final Leases leases = new Leases(Gateway.this::nanos);
            private final EtcdStore store;
            private final SteppedRegistry registry;
            private final SteppedSweeper sweeper;
            private final SteppedPatience patience = new SteppedPatience(PATIENCE, Gateway.this::nanos);
            private long shown;
            private List<Long> intended = List.of();

            /** When this process last had a sign of life of each node, and when its leases began; on its clock. */
            private final Map<NodeId, Long> heardAt = new HashMap<>();

            private long leasesFrom;
            private List<SilencesReply> digestsUnderWay = List.of();

            Process() throws IOException {
                store = EtcdStore.open(
                        connection,
                        keys.prefix(),
                        SeenRevision.of(id),
                        RULES,
                        new Seeded(random.nextLong()),
                        Gateway.this,
                        Runnable::run);
                registry = new SteppedRegistry(store, this, List.of(ALPHA), List.of(leases, this), Gateway.this::nanos);
                shown = registry.registry().of(ALPHA).state().revision();
                sweeper = new SteppedSweeper(registry.registry(), leases, SETTINGS, Gateway.this::nanos);
            }

            CompletableFuture<Boolean> beat(NodeId node, long incarnation) {
                heardAt.put(node, nanos());
                return leases.beat(ALPHA, node, incarnation);
            }

            /** Takes the digest that it asked for last, when it may decide itself, and asks for the next one. */
            void exchangeDigests() {
                digestsUnderWay.forEach(leases.distant()::told);
                ManualCall<SilencesReply, SilencesReply> call = new ManualCall<>(reply -> reply);
                decider().filter(owner -> owner != this).ifPresent(owner -> new PassedHeartbeatsService(
                                owner.registry.registry(), owner.leases, GRACE, Runnable::run)
                        .silences(SilencesRequest.getDefaultInstance(), call));
                digestsUnderWay = call.answers;
                registry.registry().of(ALPHA).state().nodes().values().forEach(this::requireRenewedByItsNode);
            }

            private void requireRenewedByItsNode(Node node) {
                long unheard = nanos() - Math.max(leasesFrom, heardAt.getOrDefault(node.id(), 0L));
                leases.silence(ALPHA, node.session())
                        .ifPresent(silence -> require(
                                silence.toNanos() >= unheard,
                                "T2: the lease of node " + node.id() + " was renewed without a heartbeat"));
            }

            /** Returns the gateway that decides by what this one knows, if it can be asked. */
            Optional<Process> decider() {
                if (registry.registry().of(ALPHA).isDecidedHere()) {
                    return Optional.of(this);
                }
                String decider = store.decider(ALPHA);
                return Arrays.stream(gateways)
                        .filter(gateway -> gateway.id.equals(decider) && gateway.isReachable() && !gateway.isBusy)
                        .map(gateway -> gateway.process)
                        .filter(Objects::nonNull)
                        .findFirst();
            }

            @Override
            public void decides(NamespaceName namespace, NamespaceState state, Tenure tenure) {
                takeovers++;
                leasesFrom = nanos() + tenure.credit().toNanos();
                branches.put(state.branches().current(), id);
                note(Gateway.this + " decides at " + state.revision());
            }

            @Override
            public void standsBy(NamespaceName namespace) {
                note(Gateway.this + " stands by");
            }

            /** D2, W1: only what etcd has, without a gap. */
            @Override
            public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
                if (connection.isDead) {
                    return;
                }
                for (LogEntry entry : entries) {
                    if (entry.change() instanceof Change.NodeChanged changed) {
                        heardAt.put(changed.node().id(), nanos());
                    }
                    Committed committed = truth.get(entry.revision());
                    require(
                            committed != null && committed.entry().equals(entry),
                            "D2: " + Gateway.this + " shows " + entry + " where etcd has " + committed);
                }
                require(after.revision() >= shown, "W1: " + Gateway.this + " went back to " + after.revision());
                shown = after.revision();
                elections.shown(after);
            }

            @Override
            public void intend(List<CommandOutcome> outcomes) {
                intended = outcomes.stream()
                        .flatMap(outcome -> outcome.entries().stream())
                        .map(LogEntry::revision)
                        .toList();
                record.addAll(intended);
            }

            @Override
            public void retract() {
                if (!connection.isDead) {
                    note(Gateway.this + " retracts " + intended);
                    intended.forEach(record::remove);
                }
            }

            @Override
            public void refused(CommandOutcome outcome) {}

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

        boolean isCut() {
            return now < cutUntil || !hasQuorum();
        }

        void heal() {
            pausedUntil = 0;
            cutUntil = 0;
            lateUntil = 0;
            startAt = 0;
        }

        void kill() {
            if (process != null) {
                note(this + " dies");
                end(process);
            }
        }

        /** Ends it in the way that lets another gateway take over at once; often it has handed over before. */
        void terminate() {
            Process running = process;
            if (running != null && !isBusy && now >= pausedUntil) {
                if (!isLeaving && chance(0.8)) {
                    note(this + " hands over");
                    isLeaving = true;
                    var unused = running.store.leave();
                    return;
                }
                note(this + " ends");
                isBusy = true;
                try {
                    running.store.close();
                    end(running);
                } catch (Killed e) {
                    note(this + " is killed as it ends");
                } finally {
                    isBusy = false;
                }
            }
        }

        private Reachability reachability() {
            if (now >= splitUntil || isEnding) {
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

        void step() {
            if (isBusy || now < pausedUntil || (process == null && now < startAt)) {
                return;
            }
            isBusy = true;
            try {
                if (process == null) {
                    process = new Process();
                    note(this + " begins at " + revision());
                }
                Process running = process;
                running.connection.deliver();
                running.store.tick();
                running.store.tell(new Gateways.Gateway(
                        id,
                        id,
                        id,
                        new HostPort(id, 1),
                        id,
                        "1",
                        StoredFormat.FIRST,
                        Instant.EPOCH,
                        null,
                        reachability(),
                        running.store.hasSteppedDown(),
                        isLeaving,
                        0,
                        Instant.EPOCH));
                running.registry.turn();
                running.patience.turn();
                if (running == process && chance(0.1)) {
                    running.exchangeDigests();
                }
                if (!isEnding) {
                    running.sweeper.sweep();
                }
            } catch (Killed | IOException e) {
                note(this + " cannot go on: " + e.getMessage());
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
        public long nanos() {
            return (long) (now * rate);
        }

        @Override
        public void pause(Duration time) {
            Process waiting = process;
            pass(time.toNanos());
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

        /** A watch, which reports when the network lets it. */
        private final class Watcher implements Etcd.Watching {
            private final ByteString prefix;
            private final Listener listener;
            private long next;
            private boolean isOver;

            Watcher(ByteString prefix, long from, Listener listener) {
                this.prefix = prefix;
                this.next = from;
                this.listener = listener;
            }

            void report(int most) {
                if (next <= etcd.compactedTo()) {
                    isOver = true;
                    listener.compacted(etcd.compactedTo() + 1);
                    return;
                }
                List<Event> events = etcd.since(prefix, next);
                List<Event> some = events.subList(0, Math.min(most, events.size()));
                if (!some.isEmpty()) {
                    long last = some.get(some.size() - 1).getKv().getModRevision();
                    next = some.size() == events.size() && !chance(0.1) ? last + 1 : last; // again, or the rest
                    listener.changed(some);
                }
            }

            @Override
            public void close() {
                isOver = true;
            }
        }

        void deliver() {
            if (!gateway.isCut() && now >= gateway.lateUntil && !chance(0.2)) {
                for (Watcher watcher : List.copyOf(watchers)) {
                    if (!watcher.isOver) {
                        watcher.report(1 + random.nextInt(20));
                    }
                }
                watchers.removeIf(watcher -> watcher.isOver);
            }
        }

        private void reach() throws EtcdException {
            if (isDead) {
                throw new Killed();
            }
            if (gateway.isCut()) {
                pass(random.nextInt(20) * STEP);
                throw lost();
            }
        }

        private EtcdException lost() {
            if (isDead) {
                throw new Killed();
            }
            return new EtcdException("no answer", false, new IOException("in a simulation"));
        }

        @Override
        public RangeResponse range(RangeRequest request) throws EtcdException {
            reach();
            return etcd.range(request);
        }

        @Override
        public TxnResponse txn(TxnRequest request) throws EtcdException {
            if (gateway.isCut() && chance(0.2)) {
                underWay.add(request);
            }
            reach();
            if (chance(0.02)) {
                underWay.add(request);
                throw lost();
            }
            if (chance(0.02)) {
                throw lost();
            }
            TxnResponse response = etcd.txn(request);
            if (chance(0.03)) {
                pass(random.nextInt(20) * STEP);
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
            reach();
            return etcd.grant(Duration.ofSeconds(seconds).toNanos(), now);
        }

        @Override
        public long keepAlive(long lease) throws EtcdException {
            reach();
            return etcd.keepAlive(lease, now) ? TTL.toSeconds() : 0;
        }

        @Override
        public void revoke(long lease) throws EtcdException {
            reach();
            etcd.revoke(lease);
        }

        @Override
        public Watching watch(ByteString prefix, long from, Listener listener) {
            Watcher watcher = new Watcher(prefix, from, listener);
            if (prefix.equals(keys.watched())) {
                watchers.add(watcher);
            } else {
                watcher.report(Integer.MAX_VALUE); // the history, which is read at once
            }
            return watcher;
        }

        @Override
        public void close() {}
    }

    /** A node that registers, sends heartbeats, falls silent for a while, and believes what it is told. */
    private final class Client {
        private final int node;
        private final Map<Session, Long> acknowledged = new HashMap<>();
        private long incarnation = 1;
        private boolean isRegistered;
        private long silentUntil;
        private long withdrawnUntil;
        private long seen;
        /** It stays where it is answered, as real clients do. */
        private Gateway target = gateways[random.nextInt(GATEWAYS)];

        private @Nullable Asked asked;

        Client(int node) {
            this.node = node;
        }

        /**
         * @param term which it reports for itself; 0: it asks something else
         * @param termBefore the highest that was accepted then
         */
        private record Asked(CompletableFuture<?> reply, long incarnation, long at, long term, long termBefore) {
            Asked(CompletableFuture<?> reply, long incarnation, long at) {
                this(reply, incarnation, at, 0, 0);
            }
        }

        void step() {
            if (asked != null) {
                look(asked);
            }
            if (asked != null && now - asked.at() > 30 * STEP) {
                asked = null; // its deadline is over
                goElsewhere();
            }
            if (chance(0.005)) {
                withdrawnUntil = now + random.nextInt(20) * STEP;
            }
            if (asked != null || now < silentUntil || now < withdrawnUntil || chance(0.5)) {
                return;
            }
            if (chance(0.01)) {
                silentUntil = now + random.nextInt(120) * STEP;
                return;
            }
            Gateway.Process process = target.process;
            if (process == null || !target.isReachable()) {
                goElsewhere();
            } else if (!target.isBusy) {
                try {
                    ask(process);
                } catch (Killed e) {
                    goElsewhere();
                }
            }
        }

        private void goElsewhere() {
            target = gateways[random.nextInt(GATEWAYS)];
            if (chance(0.1)) {
                silentUntil = now + random.nextInt(50) * STEP;
            }
        }

        private void ask(Gateway.Process edge) {
            if (chance(0.1)) {
                read(edge.registry.registry().of(ALPHA));
            }
            long present = incarnation;
            if (!isRegistered) {
                acknowledged.merge(new Session(node, present), 0L, Math::max);
                asked = new Asked(change(edge, Registrations.command(node, present)), present, now);
            } else if (chance(0.1)) {
                long before = elections.term();
                long term = Math.max(1, before + random.nextInt(3) - 1); // of two nodes at once, or late
                asked = new Asked(change(edge, Registrations.report(node, present, term)), present, now, term, before);
            } else if (chance(0.05)) {
                var unused = change(edge, Registrations.command(node, present + 1));
                incarnation++;
                isRegistered = false;
            } else {
                asked = new Asked(passed(edge, decider -> decider.beat(NodeId.of(node), present)), present, now);
            }
            if (asked != null) {
                look(asked);
            }
        }

        private <R> CompletableFuture<R> change(Gateway.Process edge, Command<R> command) {
            return passed(edge, decider -> decider.registry.registry().of(ALPHA).submit(CALLER, command));
        }

        /** Asks the gateway that decides by what the edge knows, for as long as it says that another one does. */
        private <R> CompletableFuture<R> passed(
                Gateway.Process edge, Function<Gateway.Process, CompletableFuture<R>> question) {
            HoldingInterceptor holding = new HoldingInterceptor(edge.patience.patience(), (connection, identity) -> {
                if (now < withdrawnUntil) {
                    throw Refusal.CREDENTIAL_WITHDRAWN.because("in a simulation");
                }
            });
            return HeldCall.through(holding, () -> {
                require(
                        now >= withdrawnUntil,
                        "I2: a held call of node " + node + " was released with withdrawn credentials");
                return edge.decider()
                        .map(question)
                        .orElseGet(() -> CompletableFuture.failedFuture(NamespaceRegistry.decidedElsewhere()));
            });
        }

        private void read(NamespaceRegistry alpha) {
            CompletableFuture<NamespaceState> state = alpha.stateFrom(seen);
            if (state.isDone() && !state.isCompletedExceptionally()) {
                long revision = state.join().revision();
                require(revision >= seen, "W1: node " + node + " has seen " + seen + " and gets " + revision);
                seen = revision;
            }
        }

        private void look(Asked question) {
            CompletableFuture<?> reply = question.reply();
            if (!reply.isDone()) {
                return;
            }
            asked = null;
            if (reply.isCompletedExceptionally()) {
                goElsewhere();
                return;
            }
            Session session = new Session(node, question.incarnation());
            Object answer = reply.join();
            if (answer instanceof RegisterNode.Registration registration) {
                Committed committed = truth.get(registration.node().revision());
                require(
                        committed != null,
                        "D1: " + session + " was told that it is registered at revision "
                                + registration.node().revision());
                seen = Math.max(seen, registration.state().revision());
                isRegistered = question.incarnation() == incarnation;
                elections.registered(registration);
                return;
            }
            if (answer instanceof ReportLeader.Report report) {
                if (report.accepted()) {
                    elections.accepted(NodeId.of(node), question.term(), question.termBefore());
                }
                return;
            }
            Long end = endedAt.get(session);
            if (Boolean.TRUE.equals(answer)) {
                require(
                        end == null || end >= question.at(),
                        "T2: a heartbeat of " + session + " was acknowledged after its end");
                acknowledged.put(session, question.at());
            } else {
                require(end != null, "T2: " + session + " was told that it has ended");
                incarnation++;
                isRegistered = false;
            }
        }
    }
}
