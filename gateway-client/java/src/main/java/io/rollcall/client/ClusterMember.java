package io.rollcall.client;

import io.rollcall.client.internal.concurrent.SystemScheduler;
import io.rollcall.client.internal.concurrent.Waiter;
import io.rollcall.client.internal.connection.ClientContext;
import io.rollcall.client.internal.session.Crashes;
import io.rollcall.client.internal.session.EpochRequester;
import io.rollcall.client.internal.session.MemberReports;
import io.rollcall.client.internal.session.MemberSession;
import io.rollcall.client.internal.session.SessionLoop;
import io.rollcall.client.internal.session.SessionOptions;
import io.rollcall.client.internal.session.StartFinder;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node that creates or joins its namespace's cluster, so that exactly one cluster forms. The node is registered in
 * the background, and is listed as joining until it reports ready (B3).
 *
 * <pre>{@code
 * ClusterMember member = client.join(NodeDescription.of("10.0.0.7", 5000));
 * member.start(start -> System.out.println(start.bootstrap() ? "create the cluster" : "join " + start.members()));
 * member.awaitEnd(); // Serve until this call returns, and then leave the cluster.
 * }</pre>
 *
 * <p>To set timeouts, or to try again after a failed start, call {@link #awaitStart} and {@link #reportReady} instead.
 *
 * <p>A member belongs to one epoch once it has been ready, or has written its {@link EpochFile}. When that epoch ends,
 * the member cannot be used anymore, and waiting calls throw {@link EpochEndedException}. If the member has been ready,
 * its listener also receives {@link SessionListener#epochEnded}. To start again, leave the old cluster, close the
 * member and create a new one.
 *
 * <p>This class is thread-safe. The only methods that block are {@link #retire}, {@link #fail}, {@link #close} and
 * those that declare {@link InterruptedException}. A callback of a {@link SessionListener} or a {@link WatchListener}
 * may call {@code close}. It must not wait in the other blocking methods, because a running callback delays the
 * member's heartbeats or views.
 */
public final class ClusterMember implements AutoCloseable {
    private static final Duration FOREVER = Duration.ofDays(100 * 365);

    private final int nodeId;
    private final MemberSession session;
    private final @Nullable EpochFile epochFile;
    private final Waiter waiter;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final SessionLoop loop;
    private final MemberReports reports;
    private final EpochRequester requester;
    private final ClusterWatch watch;
    private final Consumer<ClusterMember> onClose;

    /** Serializes the writes to the epoch file and to the fields below. Background threads never acquire this lock. */
    private final Object lock = new Object();

    /**
     * The epoch and role that the epoch file records, or null if the member has no epoch file or has not written it
     * yet.
     */
    private volatile @Nullable ClusterStart stored;

    /** The latest result of {@link #awaitStart}, or null if there is none. */
    private volatile @Nullable ClusterStart latest;

    private volatile boolean hasBeenReady;

    ClusterMember(
            ClientContext client,
            NodeDescription description,
            @Nullable EpochFile epochFile,
            SessionListener listener,
            Consumer<ClusterMember> onClose) {
        this.nodeId = client.requireNodeId();
        if (description.memberOfEpoch() != 0) {
            throw new IllegalArgumentException("memberOfEpoch must not be set; pass an EpochFile instead");
        }
        Optional<EpochFile.Content> content = Optional.ofNullable(epochFile).flatMap(EpochFile::read);
        this.epochFile = epochFile;
        this.onClose = onClose;
        this.waiter = new Waiter("node " + nodeId);
        SessionOptions options = epochFile == null ? SessionOptions.IN_MEMORY : SessionOptions.WITH_DISK;
        this.session = new MemberSession(client, description, options, listener);
        this.loop = session.loop();
        this.reports = session.reports();
        this.requester = new EpochRequester(client.calls(), loop, new SystemScheduler());
        content.ifPresent(this::remember);
        this.watch = new ClusterWatch(session.watch(), this::onView, () -> {});
    }

    private void onView(ClusterView view) {
        // This member's view omits the nodes of other runs, so give the EpochRequester the unfiltered view. It needs to
        // see those nodes, because requesting the next epoch is pointless while another run still has ready members.
        session.watch().unfilteredView().ifPresent(requester::onView);
        onChange();
    }

    void register() {
        session.start(this::onChange);
    }

    private void onChange() {
        requester.onChange();
        waiter.wakeUp();
        if (state().isTerminal()) {
            ended.countDown();
        }
    }

    private void remember(EpochFile.Content content) {
        boolean isBootstrapping = content.state() == EpochFile.State.BOOTSTRAPPING;
        stored = new ClusterStart(content.epoch(), isBootstrapping, true, List.of());
        hasBeenReady = content.state() == EpochFile.State.READY;
        // A gateway that has lost its state learns the current epoch from the members that register (B7). A
        // bootstrapping node reports no epoch, because its cluster does not exist until the gateway has confirmed it.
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

    /**
     * Returns the namespace's latest known state, without the nodes of other runs, or empty if none is known yet. The
     * view is kept during an outage.
     */
    public Optional<ClusterView> view() {
        return watch.view();
    }

    /**
     * Passes this member's views to the listener, without opening a second stream to the gateway. If there already is a
     * view, the listener receives it on the calling thread. The listener receives views until the session ends or the
     * returned watch is closed. Closing the watch does not affect the member.
     *
     * <p>The listener must return quickly. The member uses the same stream to learn when to start and whether the
     * gateway has recorded its reports, and receives no view while the listener runs.
     */
    public ClusterWatch watch(WatchListener listener) {
        return new ClusterWatch(session.watch(), listener, () -> {});
    }

    /**
     * Like {@link ClusterWatch#awaitView}, but also fails when the session ends.
     *
     * @throws EpochEndedException if the epoch that this member belongs to has ended
     * @throws IllegalStateException if the member was closed, replaced or evicted
     */
    public ClusterView awaitView(Predicate<ClusterView> condition, Duration timeout)
            throws InterruptedException, TimeoutException {
        return await(timeout, () -> watch.findView(condition), watch::describeWait);
    }

    /** Returns the time at which the current outage began, like {@link NodeSession#disconnectedSince}. */
    public Optional<Instant> disconnectedSince() {
        return loop.disconnectedSince();
    }

    /** The application's code that creates or joins the cluster, and may throw {@code E}. */
    @FunctionalInterface
    public interface Starter<E extends Exception> {
        /** Creates or joins the cluster, as {@code start} specifies. Must block until that is done. */
        void start(ClusterStart start) throws E;
    }

    /**
     * Calls {@link #awaitStart()}, runs {@code starter} once on this thread, and calls {@link #reportReady(ClusterStart)}.
     * The node may serve when this method returns. If a step throws, {@link #fail} is called, so that another node
     * can take over the bootstrap immediately (B3).
     *
     * @throws EpochEndedException if the node must discard the cluster that it has created or joined
     */
    public <E extends Exception> void start(Starter<E> starter) throws E, InterruptedException {
        try {
            ClusterStart start = awaitStart();
            starter.start(start);
            reportReady(start);
        } catch (EpochEndedException e) {
            // Deregister without reporting a failure, because the epoch can end even though this node's server works.
            close();
            throw e;
        } catch (Throwable e) {
            fail(e);
            throw e;
        }
    }

    /**
     * Waits until the session has ended, and returns its final state. The node must then leave its cluster. An outage
     * of the gateway does not end the session.
     */
    public SessionState awaitEnd() throws InterruptedException {
        ended.await();
        return state();
    }

    /** Like {@link #awaitStart(Duration)}, but without a timeout. */
    public ClusterStart awaitStart() throws InterruptedException {
        try {
            return awaitStart(FOREVER);
        } catch (TimeoutException e) {
            throw new AssertionError("a wait without a timeout has timed out", e);
        }
    }

    /**
     * Waits until this node can start, either because it must bootstrap the cluster or because there is a ready member
     * to join. May be called again to get the current members; a node that has been ready is not told to bootstrap
     * again.
     *
     * <p>If the member's epoch file already names an epoch, this method returns a
     * {@linkplain ClusterStart#restart restart} immediately, even if no gateway is reachable. If the file does not
     * exist yet, it is written before this method returns.
     *
     * @throws TimeoutException with a message that states what the node is waiting for
     * @throws GatewayException if the gateway refuses the first registration, for example because of the credentials
     * @throws EpochEndedException if the epoch that this member belongs to has ended
     * @throws IllegalStateException if the member was closed, replaced or evicted
     * @throws UncheckedIOException if the epoch file cannot be written
     */
    public ClusterStart awaitStart(Duration timeout) throws InterruptedException, TimeoutException {
        return await(timeout, this::tryStart, this::describeWait);
    }

    private Optional<ClusterStart> tryStart() {
        synchronized (lock) {
            ClusterStart previous = latest;
            Optional<ClusterStart> start = stored == null ? findStart() : Optional.of(stored);
            if (start.isEmpty()) {
                return start;
            }
            if (previous != null
                    && !StartFinder.isSameAttempt(previous, start.get())
                    && stored == null
                    && !hasBeenReady) {
                // The node is starting over with another cluster. Forget its leader report, which describes the cluster
                // that it has discarded (B5).
                reports.clearLeader();
            }
            if (stored == null) {
                store(start.get(), start.get().bootstrap() ? EpochFile.State.BOOTSTRAPPING : EpochFile.State.JOINING);
            } else if (previous != null && hasEnded(start.get())) {
                throw epochEnded();
            }
            latest = start.get();
            return start;
        }
    }

    private Optional<ClusterStart> findStart() {
        return loop.latest()
                .filter(_ -> loop.state() != SessionState.REJOINING)
                .flatMap(registration -> StartFinder.find(registration, view(), hasBeenReady))
                // If the gateway has refused this node's ready report because the epoch has ended, do not return that
                // epoch again. The session and the watch may not have noticed the new epoch yet.
                .filter(start -> !reports.hasEnded(start));
    }

    private String describeWait() {
        return view().filter(_ -> loop.outage().isEmpty())
                .map(view -> StartFinder.describeWait(view, nodeId, requester.describeWait()))
                .orElseGet(this::describeGateway);
    }

    private String describeGateway() {
        return loop.outage()
                .or(reports::failure)
                .map(cause -> "the gateway (" + cause.getMessage() + ")")
                .orElse("the gateway");
    }

    /**
     * Returns whether the node must stop creating or joining the cluster, because the cluster's epoch or this member's
     * session has ended. Joining can take long, so call this method regularly while waiting for the cluster to admit
     * the node.
     *
     * @param start the result of {@link #awaitStart} that the node is acting on
     */
    public boolean hasEnded(ClusterStart start) {
        if (loop.state().isTerminal()) {
            return true;
        }
        // A node that is still joining must stop if it is now registered in any other epoch. That includes a lower
        // epoch, which means that the gateway has lost its data.
        return !hasBeenReady
                && (reports.hasEnded(start)
                        || loop.latest()
                                .filter(registration -> registration.epoch() != start.epoch())
                                .isPresent());
    }

    /** Like {@link #reportReady(ClusterStart, Duration)}, but without a timeout. */
    public void reportReady(ClusterStart start) throws InterruptedException {
        try {
            reportReady(start, FOREVER);
        } catch (TimeoutException e) {
            throw new AssertionError("a wait without a timeout has timed out", e);
        }
    }

    /**
     * Reports that this node has created or joined the cluster, and waits for the gateway's acknowledgment. The node
     * must not serve before this method returns. If the node has been ready before, according to its epoch file, this
     * method returns immediately and the report is sent in the background.
     *
     * @param start the result of {@link #awaitStart} that the node has acted on
     * @throws EpochEndedException if the node must discard the cluster that it has created or joined
     * @throws TimeoutException if there is no acknowledgment yet. The report is still retried.
     * @throws GatewayException if the gateway refuses the first registration
     * @throws IllegalStateException if the member was closed, replaced or evicted
     * @throws UncheckedIOException if the epoch file cannot be written
     */
    public void reportReady(ClusterStart start, Duration timeout) throws InterruptedException, TimeoutException {
        CompletableFuture<Void> result = reports.reportReady(start, hasBeenReady);
        if (hasBeenReady) {
            requireNotEnded();
            return;
        }
        result.whenComplete((_, _) -> waiter.wakeUp());
        await(timeout, () -> Optional.of(result).filter(Future::isDone), this::describeGateway);
        try {
            result.join();
        } catch (CompletionException e) {
            GatewayException refusal = (GatewayException) Objects.requireNonNull(e.getCause());
            throw refusal.hasReason("EPOCH_ENDED") ? new EpochEndedException(nodeId, start.epoch(), false) : refusal;
        }
        synchronized (lock) {
            store(start, EpochFile.State.READY);
            hasBeenReady = true;
        }
    }

    /**
     * Marks this member as unready, or as ready again (B9). An unready node remains a member of its epoch, and its
     * epoch file does not change. It cannot be the leader, and is not offered to joining nodes, xDS clients or
     * Prometheus. Never blocks; the latest value is sent in the background. Whatever the value, the member is unready
     * while its machine has {@linkplain SessionListener#addressLost lost its address}.
     *
     * @throws IllegalStateException if the node has never been ready
     */
    public void setReady(boolean isReady) {
        setReady(isReady, "");
    }

    /**
     * Like {@link #setReady(boolean)}, with a reason that {@code rollcall status} and the console show until the next
     * call. The reason is stored in the node's metadata, so every node of the namespace can read it, and each new text
     * causes a write to the registry. If the metadata has no room for the reason, the node still becomes unready.
     *
     * @param reason why the node cannot serve, or empty. It is truncated after 200 characters, and control characters
     *     are replaced. It is ignored if {@code isReady} is true.
     */
    public void setReady(boolean isReady, String reason) {
        Objects.requireNonNull(reason, "reason");
        if (!hasBeenReady) {
            throw new IllegalStateException("node " + nodeId + " has never been ready; call reportReady first");
        }
        reports.setUnready(!isReady, reason);
    }

    /**
     * Replaces the node's address, capabilities and metadata in the background, like {@link NodeSession#update}.
     * The node stays in its run.
     *
     * @throws IllegalArgumentException if the description names another run
     * @throws IllegalStateException if the session has ended
     */
    public void update(NodeDescription description) {
        loop.update(description);
    }

    private void store(ClusterStart start, EpochFile.State state) {
        if (epochFile != null) {
            EpochFile.Content content = new EpochFile.Content(start.epoch(), state);
            epochFile.write(content);
            remember(content);
        }
    }

    /**
     * Reports which node leads the cluster. Never blocks, so a framework's callback may call it. The latest report is
     * sent once this node is ready, and again after each registration or if an operator clears the leader.
     * A report without a term is also repeated every heartbeat interval, so that the gateway can detect a split (L5).
     * The gateway keeps its leader if the report has an older term, or names another node for the same term. That is no
     * error, and {@link #view} shows the recorded leader.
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

    /**
     * Withdraws the latest leader report, if there is one. Call this when this node has stepped down. If the gateway
     * records this node as the leader, the namespace is left without one (L3). Never blocks.
     */
    public void clearLeaderReport() {
        reports.withdrawLeader();
    }

    /**
     * Waits until {@code result} returns a value. Throws if the session has ended, or if the gateway has permanently
     * refused the node's first registration.
     *
     * @param missing describes what the caller is waiting for
     */
    private <T> T await(Duration timeout, Supplier<Optional<T>> result, Supplier<String> missing)
            throws InterruptedException, TimeoutException {
        Supplier<Optional<T>> checked = () -> {
            requireNotEnded();
            Optional<T> found = result.get();
            Optional<GatewayException> refusal = loop.outage().filter(cause -> !cause.isTransient());
            if (found.isEmpty() && refusal.isPresent() && loop.latest().isEmpty()) {
                throw refusal.get();
            }
            return found;
        };
        return waiter.await(timeout, checked, missing);
    }

    private void requireNotEnded() {
        SessionState state = loop.state();
        if (state == SessionState.EPOCH_ENDED) {
            throw epochEnded();
        }
        if (state.isTerminal()) {
            throw new IllegalStateException(loop.describeEnd());
        }
    }

    private EpochEndedException epochEnded() {
        ClusterStart start = stored != null ? stored : latest;
        return new EpochEndedException(nodeId, start == null ? 0 : start.epoch(), hasBeenReady);
    }

    /**
     * Like {@link #close}, but also tells the gateway that the member will not return. After a plain {@code close}, the
     * gateway still expects a member that has an {@link EpochFile}, and shows its cluster as degraded or down until the
     * member returns (H1).
     *
     * <p>If the session has already ended, or the gateway is unreachable, the gateway does not learn of the retirement,
     * and an operator must retire a member that has an epoch file.
     */
    public void retire() {
        session.retire();
        close();
    }

    /**
     * Like {@link #close}, but the gateway lists the node as failed, so that its cluster is degraded or down (H2). The
     * gateway receives the exception's class name but not its message, because every node of the namespace can read the
     * description of the failure.
     *
     * <p>Stop the node's server before you call this method or {@code close}. Once all members have left, the gateway
     * may let a new cluster start (B4), and a server that is still running would be a second cluster.
     *
     * <p>The node reports an orderly stop instead of a failure if the cause is an {@link InterruptedException}, if this
     * thread is interrupted, or if the JVM is already shutting down.
     */
    public void fail(Throwable cause) {
        session.fail(Crashes.describe(cause));
        close();
    }

    /**
     * Ends the session and deregisters the node, which takes at most about five seconds. Waiting calls fail. Never
     * throws, and keeps the epoch file.
     *
     * <p>Close a member even if its session has ended. Otherwise, a waiting node on this machine takes this process for
     * a paused member, and starts no cluster while it lives (B4). For the same reason, a member without an epoch file
     * continues to deregister on a daemon thread if the gateway is unavailable, or if the member was replaced. It tries
     * at least about every five seconds, even after the client was closed, until the gateway responds or refuses the
     * node, or the closed client's credential files are deleted. This does not delay the JVM's exit.
     */
    @Override
    public void close() {
        session.close();
        requester.close();
        watch.close();
        waiter.wakeUp();
        ended.countDown();
        onClose.accept(this);
    }
}
