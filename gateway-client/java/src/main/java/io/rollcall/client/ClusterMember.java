package io.rollcall.client;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node that creates or joins its namespace's cluster, so that exactly one cluster forms. The node is registered in
 * the background, and is listed as joining until it reports ready (B3).
 *
 * <pre>{@code
 * ClusterMember member = client.join(NodeDescription.of("10.0.0.7", 5000), new SessionListener() {});
 * while (true) {
 *     ClusterStart start = member.awaitStart();
 *     System.out.println(start.bootstrap() ? "create the cluster" : "join " + start.members());
 *     try {
 *         member.reportReady(start);
 *         break; // Serve only from here on.
 *     } catch (EpochEndedException e) {
 *         System.out.println("discard that cluster, because another node has taken over");
 *     }
 * }
 * }</pre>
 *
 * <p>A member that has an {@link EpochFile} or has been ready belongs to one epoch. When that epoch ends, the member
 * ends too: {@link SessionListener#epochEnded} is called, and waiting calls throw {@link EpochEndedException}. To start
 * again, leave the old cluster, close the member and create a new one.
 *
 * <p>This class is thread-safe. Only the methods that declare {@link InterruptedException}, and {@link #close}, block.
 */
public final class ClusterMember implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterMember.class);
    private static final Duration FOREVER = Duration.ofDays(100 * 365);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    private final int nodeId;
    private final RetryingCalls calls;
    private final @Nullable EpochFile epochFile;
    private final SessionLoop loop;
    private final MemberReports reports;
    private final ClusterWatch watch;
    private final Consumer<Revision> observer;

    /** Guards the fields below, and is notified whenever a waiting call may be able to return. */
    private final Object lock = new Object();

    /** The start that the epoch file records, or null if there is none. */
    private @Nullable ClusterStart stored;

    private long latestEpoch;
    private boolean hasBeenReady;
    private @Nullable GatewayException outage;

    ClusterMember(
            GatewayClient client,
            RetryingCalls calls,
            int nodeId,
            NodeDescription description,
            @Nullable EpochFile epochFile,
            SessionListener listener) {
        if (description.memberOfEpoch() != 0) {
            throw new IllegalArgumentException("memberOfEpoch must not be set; pass an EpochFile instead");
        }
        Optional<EpochFile.Content> content = Optional.ofNullable(epochFile).flatMap(EpochFile::read);
        this.nodeId = nodeId;
        this.calls = calls;
        this.epochFile = epochFile;
        this.loop = new SessionLoop(
                calls, nodeId, description, new Events(listener), new SystemScheduler(), new SecureRandom());
        this.reports = new MemberReports(calls, loop, new SystemScheduler(), new SecureRandom());
        this.observer = loop::onRevision;
        content.ifPresent(this::remember);
        this.watch = client.watch(new WatchListener() {
            @Override
            public void snapshot(ClusterView view) {
                loop.onRevision(view.revision());
                wakeUp();
            }

            @Override
            public void changed(List<ClusterChange> changes, ClusterView view) {
                snapshot(view);
            }
        });
    }

    void start() {
        calls.addObserver(observer);
        loop.startJoining();
    }

    private void remember(EpochFile.Content content) {
        boolean isBootstrapping = content.state() == EpochFile.State.BOOTSTRAPPING;
        stored = new ClusterStart(content.epoch(), isBootstrapping, true, List.of());
        latestEpoch = content.epoch();
        hasBeenReady = content.state() == EpochFile.State.READY;
        // An unconfirmed bootstrap is no proof that a cluster exists, so a registry must not adopt its epoch (B7).
        if (!isBootstrapping) {
            loop.setMemberOfEpoch(content.epoch());
        }
    }

    /** Returns the node's id, from its certificate. */
    public int nodeId() {
        return nodeId;
    }

    /** Returns the state of the session, which is {@link SessionState#REJOINING} before the first registration. */
    public SessionState state() {
        return loop.state();
    }

    /** Returns the namespace's latest known state, which is kept during an outage, or empty if none is known yet. */
    public Optional<ClusterView> view() {
        return watch.view();
    }

    /** Like {@link #awaitStart(Duration)}, but without a timeout. */
    public ClusterStart awaitStart() throws InterruptedException {
        return withoutTimeout(() -> awaitStart(FOREVER));
    }

    /**
     * Waits until this node must either bootstrap the cluster or join at least one ready member. May be called again to
     * get the current members. If the epoch file names an epoch, returns a {@linkplain ClusterStart#restart restart}
     * immediately, even without a gateway. Otherwise the file is written before this method returns.
     *
     * @throws TimeoutException with a message that states what the node is waiting for
     * @throws GatewayException if the gateway refuses the first registration, for example because of the credentials
     * @throws EpochEndedException if the member has ended with its epoch
     * @throws IllegalStateException if the member was closed, replaced or removed
     * @throws UncheckedIOException if the epoch file cannot be written
     */
    public ClusterStart awaitStart(Duration timeout) throws InterruptedException, TimeoutException {
        synchronized (lock) {
            ClusterStart start = await(timeout, this::findStart, this::describeWait);
            if (latestEpoch != 0 && start.epoch() != latestEpoch) {
                reports.clearLeader(); // The report describes a cluster that has been discarded (B5).
            }
            if (!start.restart()) {
                store(start.epoch(), start.bootstrap() ? EpochFile.State.BOOTSTRAPPING : EpochFile.State.JOINING);
            }
            latestEpoch = start.epoch();
            return start;
        }
    }

    private Optional<ClusterStart> findStart() {
        if (stored != null) {
            return Optional.of(stored);
        }
        Registration registration = loop.latest().orElse(null);
        if (registration == null || loop.state() == SessionState.REJOINING) {
            return Optional.empty();
        }
        Optional<ClusterView> view = viewSince(registration);
        if (view.filter(known -> known.bootstrap().epoch() != registration.epoch())
                .isPresent()) {
            return Optional.empty(); // The session is about to register again.
        }
        if (registration.bootstrap()) {
            return Optional.of(new ClusterStart(registration.epoch(), true, false, List.of()));
        }
        return view.map(known -> known.readyMembers().stream()
                        .filter(node -> node.id() != nodeId)
                        .toList())
                .filter(members -> !members.isEmpty())
                .map(members -> new ClusterStart(registration.epoch(), false, false, members));
    }

    /** Returns the view unless it is older than the registration. */
    private Optional<ClusterView> viewSince(Registration registration) {
        Revision registered = registration.revision();
        return view().filter(view -> view.revision().registryId().equals(registered.registryId())
                && view.revision().number() >= registered.number());
    }

    private String describeWait() {
        ClusterView view = view().orElse(null);
        if (outage != null || view == null) {
            return describeGateway();
        }
        if (!view.bootstrap().confirmed()) {
            OptionalInt holder = view.bootstrap().nodeId();
            return (holder.isPresent() ? "node " + holder.getAsInt() : "a node") + " to bootstrap the cluster";
        }
        return "a ready member of epoch " + view.bootstrap().epoch() + "; if that cluster is gone, its leases must"
                + " expire and the namespace needs bootstrap-policy: when-empty, or an operator must reset it";
    }

    private String describeGateway() {
        return outage == null ? "the gateway" : "the gateway (" + outage.getMessage() + ")";
    }

    /**
     * Returns whether it is already known that {@link #reportReady} cannot succeed for this start. Check this while
     * waiting for the cluster to admit the node.
     */
    public boolean hasEnded(ClusterStart start) {
        return loop.state().isTerminal()
                || loop.latest()
                        .filter(registration -> registration.epoch() > start.epoch())
                        .isPresent();
    }

    /** Like {@link #reportReady(ClusterStart, Duration)}, but without a timeout. */
    public void reportReady(ClusterStart start) throws InterruptedException {
        withoutTimeout(() -> {
            reportReady(start, FOREVER);
            return start;
        });
    }

    /**
     * Reports that this node has created or joined the cluster, and waits for the gateway's acknowledgment. The node
     * must not serve before this method returns. If the node has been ready before, according to its epoch file, this
     * method returns immediately and the report is sent in the background.
     *
     * @param start the result of {@link #awaitStart} that the node has acted on
     * @throws EpochEndedException if the node must discard the cluster that it has created or joined
     * @throws TimeoutException if there is no acknowledgment yet. The report is still retried.
     * @throws GatewayException if the gateway refuses the first registration, or does not support the report
     * @throws IllegalStateException if the member was closed, replaced or removed
     * @throws UncheckedIOException if the epoch file cannot be written
     */
    public void reportReady(ClusterStart start, Duration timeout) throws InterruptedException, TimeoutException {
        CompletableFuture<Void> result = reports.reportReady(start);
        var unused = result.whenComplete((acknowledged, failure) -> wakeUp());
        synchronized (lock) {
            if (hasBeenReady) {
                requireNotEnded();
                return;
            }
            unused = await(timeout, () -> Optional.of(result).filter(Future::isDone), this::describeGateway);
            try {
                result.join();
            } catch (CompletionException e) {
                GatewayException refusal = (GatewayException) Objects.requireNonNull(e.getCause());
                throw refusal.hasReason("EPOCH_ENDED")
                        ? new EpochEndedException(nodeId, start.epoch(), false)
                        : refusal;
            }
            store(start.epoch(), EpochFile.State.READY);
            hasBeenReady = true;
        }
    }

    private void store(long epoch, EpochFile.State state) {
        if (epochFile != null) {
            EpochFile.Content content = new EpochFile.Content(epoch, state);
            epochFile.write(content);
            remember(content);
        }
    }

    /**
     * Reports which node leads the cluster. Never blocks, so a framework's callback may call it. The latest report is
     * sent once this node is ready, and again after each registration. A report without a term is also repeated every
     * heartbeat interval, so that the gateway can detect a split (L5).
     *
     * @param leaderId the id of this node or of another member
     * @param term the Raft term in which the leader was elected, at least 1, or empty if the cluster has no terms
     */
    public void reportLeader(int leaderId, OptionalLong term) {
        if (leaderId < 0 || term.orElse(1) < 1) {
            throw new IllegalArgumentException("leader " + leaderId + " in term " + term.orElse(0)
                    + " (expected: an id of 0 or more, and a term of 1 or more)");
        }
        reports.reportLeader(leaderId, term);
    }

    /** Stops sending the latest leader report. Call this when this node has stepped down. Never blocks. */
    public void clearLeaderReport() {
        reports.clearLeader();
    }

    /** Waits with {@link #lock} held until there is a result, and logs regularly what is missing. */
    private <T> T await(Duration timeout, Supplier<Optional<T>> result, Supplier<String> missing)
            throws InterruptedException, TimeoutException {
        long start = System.nanoTime();
        Duration nextLog = LOG_INTERVAL;
        while (true) {
            requireNotEnded();
            Optional<T> found = result.get();
            if (found.isPresent()) {
                return found.get();
            }
            if (outage != null && !outage.isTransient() && loop.latest().isEmpty()) {
                throw outage;
            }
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            if (waited.compareTo(timeout) >= 0) {
                throw new TimeoutException("node " + nodeId + " is still waiting for " + missing.get());
            }
            if (waited.compareTo(nextLog) >= 0) {
                log.info("Node {} is waiting for {}", nodeId, missing.get());
                nextLog = waited.multipliedBy(2);
            }
            TimeUnit.NANOSECONDS.timedWait(
                    lock,
                    (timeout.compareTo(nextLog) < 0 ? timeout : nextLog)
                            .minus(waited)
                            .toNanos());
        }
    }

    private void requireNotEnded() {
        SessionState state = loop.state();
        if (state == SessionState.EPOCH_ENDED) {
            throw new EpochEndedException(nodeId, latestEpoch, hasBeenReady);
        }
        if (state.isTerminal()) {
            throw new IllegalStateException("the session of node " + nodeId + " has ended with state " + state);
        }
    }

    private interface Wait<T> {
        T run() throws InterruptedException, TimeoutException;
    }

    private static <T> T withoutTimeout(Wait<T> wait) throws InterruptedException {
        try {
            return wait.run();
        } catch (TimeoutException e) {
            throw new AssertionError("a wait without a timeout has timed out", e);
        }
    }

    private void wakeUp() {
        synchronized (lock) {
            lock.notifyAll();
        }
    }

    private void setOutage(@Nullable GatewayException cause) {
        synchronized (lock) {
            outage = cause;
            lock.notifyAll();
        }
    }

    /**
     * Ends the session and deregisters the node, which takes at most about five seconds. Waiting calls fail. Never
     * throws, and keeps the epoch file.
     */
    @Override
    public void close() {
        calls.removeObserver(observer);
        loop.closeAndLeave();
        reports.close();
        watch.close();
        wakeUp();
    }

    /** Handles the session's events, and forwards them to the application. */
    private final class Events implements SessionListener {
        private final SessionListener application;

        Events(SessionListener application) {
            this.application = application;
        }

        @Override
        public void registered(Registration registration) {
            reports.sendSoon();
            wakeUp();
            application.registered(registration);
        }

        @Override
        public void becameBootstrap(Registration registration) {
            application.becameBootstrap(registration);
        }

        @Override
        public void heartbeatLost(GatewayException cause) {
            application.heartbeatLost(cause);
        }

        @Override
        public void credentialsExpireSoon(Path file, Instant expiresAt) {
            application.credentialsExpireSoon(file, expiresAt);
        }

        @Override
        public void outage(GatewayException cause) {
            setOutage(cause);
            application.outage(cause);
        }

        @Override
        public void recovered() {
            setOutage(null);
            application.recovered();
        }

        @Override
        public void replaced() {
            wakeUp();
            application.replaced();
        }

        @Override
        public void removed() {
            wakeUp();
            application.removed();
        }

        @Override
        public void epochEnded() {
            wakeUp();
            application.epochEnded();
        }
    }
}
