package io.rollcall.hazelcast;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.InvalidConfigurationException;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.logging.ILogger;
import com.hazelcast.spi.discovery.DiscoveryNode;
import com.hazelcast.spi.discovery.SimpleDiscoveryNode;
import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.client.internal.session.InterruptOnShutdown;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Registers a Hazelcast member, and makes it create or join the namespace's cluster.
 *
 * <p>An ordinary discovery strategy only returns addresses to the joiner, the part of Hazelcast that joins a cluster.
 * That is not enough, because the joiner can create a second cluster in two ways. First, it reads the addresses only
 * once, and creates a cluster if none of them accepts a connection. That can happen because the gateway still lists a
 * killed member for several seconds. Second, after five seconds, the joiner can claim to be the master, and any process
 * that is still starting approves that claim.
 *
 * <p>The first call of {@link #discoverNodes} therefore performs the join itself, and the joiner finds that the member
 * has already joined. Later calls list the members for Hazelcast's split-brain merging.
 */
final class MemberDiscovery extends RollcallDiscoveryStrategy {
    private static final Duration JOIN_INTERVAL = Duration.ofSeconds(1);
    private static final int ATTEMPTS_PER_WARNING = 10;

    /**
     * A dummy address that the first call of {@link #discoverNodes} returns, because Hazelcast would wait five seconds
     * after an empty result. That call itself creates or joins the cluster before it returns, so Hazelcast never
     * connects to this address.
     */
    private static final DiscoveryNode PLACEHOLDER =
            new SimpleDiscoveryNode(new Address(InetAddress.getLoopbackAddress(), 0));

    private final AtomicBoolean isFirstCall = new AtomicBoolean(true);
    private volatile @Nullable LocalMember local;
    private volatile @Nullable ClusterMember member;
    private volatile @Nullable InterruptOnShutdown interruptOnShutdown;
    private volatile @Nullable Throwable startFailure;
    private volatile boolean isStopRequested;

    @SuppressWarnings("rawtypes") // Hazelcast's constructor uses the raw type.
    MemberDiscovery(ILogger logger, Map<String, Comparable> properties) {
        super(logger, properties);
    }

    void attach(LocalMember local) {
        this.local = local;
    }

    private LocalMember local() {
        if (local == null) {
            throw new InvalidConfigurationException("RollcallDiscoveryStrategy has no access to its member. Keep both"
                    + " files in META-INF/services of rollcall-hazelcast when you build a single jar, and do not set a"
                    + " custom DiscoveryServiceProvider.");
        }
        return local;
    }

    private ClusterMember member() {
        return Objects.requireNonNull(member, "the strategy has not been started");
    }

    @Override
    public void start() {
        Map<String, String> metadata = local().clientAddress()
                .map(address -> Map.of(CLIENT_HOST, address.getHost(), CLIENT_PORT, String.valueOf(address.getPort())))
                .orElse(Map.of());
        NodeDescription description = NodeDescription.of(
                        local().address().getHost(), local().address().getPort())
                .capabilities(CAPABILITY)
                .metadata(metadata);
        local().addStopRequestListener(() -> isStopRequested = true);
        interruptOnShutdown = new InterruptOnShutdown(); // Hazelcast adds its shutdown hook only after this method.
        member = connect().join(description, SessionListener.onEnd(this::shutDown));
        try {
            // Wait for the gateway here, although the join happens later in discoverNodes, so that an error reaches the
            // application. Hazelcast passes on an exception from start(), but not one from discoverNodes().
            member().awaitStart();
        } catch (InterruptedException e) {
            startFailure = e;
            Thread.currentThread().interrupt();
            throw new HazelcastException("Interrupted while waiting for Rollcall", e);
        }
    }

    @Override
    public Iterable<DiscoveryNode> discoverNodes() {
        if (!isFirstCall.getAndSet(false)) {
            return discover(member().view(), this::peerAddress);
        }
        removeShutdownHook();
        try {
            member().reportReady(createOrJoin());
            local().addMasterListener(this::reportMaster);
            reportMaster();
        } catch (InterruptedException e) {
            failStart(e);
            Thread.currentThread().interrupt();
        } catch (Throwable e) { // Another version of Hazelcast may lack an internal method.
            failStart(e);
        }
        return List.of(PLACEHOLDER);
    }

    /**
     * Terminates the member after a failed start. Throwing is not sufficient, because Hazelcast only logs the exception
     * if the member has already joined.
     */
    private void failStart(Throwable cause) {
        if (local().lifecycle().isRunning()) {
            getLogger().severe("Cannot start this member: " + cause.getMessage(), cause);
            startFailure = cause;
            local().lifecycle().terminate();
        }
    }

    /**
     * Creates the cluster or joins it. Returns the gateway's instruction that the member has followed, a
     * {@link ClusterStart}, which the caller must pass to {@code reportReady}.
     */
    private ClusterStart createOrJoin() throws InterruptedException {
        for (int attempts = 0; ; attempts++) {
            ClusterStart start = member().awaitStart();
            List<Address> peers = start.members().stream()
                    .filter(RollcallDiscoveryStrategy::isHazelcast)
                    .flatMap(node -> peerAddress(node).stream())
                    .toList();
            if (local().hasJoined()) {
                // An earlier join request has succeeded. The epoch may have changed since that request, so check that
                // the cluster is still the namespace's current one.
                if (peers.stream().noneMatch(local()::isInClusterWith)) {
                    throw new HazelcastException("it has joined a cluster that contains none of the namespace's ready"
                            + " members. Start it again, and check that no other cluster has the same cluster-name.");
                }
                return start;
            }
            if (!start.bootstrap()) {
                checkProgress(attempts, peers);
                local().requestJoin(peers, JOIN_INTERVAL);
            } else if (local().createCluster()) {
                return start;
            }
        }
    }

    /**
     * Warns about a slow join, and throws after the join timeout. Between two join attempts, the member may have to
     * wait for the gateway, or for the lease of a dead node to expire. That time must not count toward the timeout, so
     * the timeout is measured in attempts.
     */
    private void checkProgress(int attempts, List<Address> peers) {
        String problem = peers.isEmpty()
                ? "none of the namespace's ready nodes is a usable Hazelcast member. Check that other services"
                        + " register as not leader-eligible."
                : "none of the members " + peers + " has admitted it. Check that they are reachable and have the same"
                        + " cluster-name.";
        if (JOIN_INTERVAL.multipliedBy(attempts).compareTo(local().joinTimeout()) > 0) {
            throw new HazelcastException("hazelcast.max.join.seconds has elapsed, and " + problem);
        }
        if (attempts > 0 && attempts % ATTEMPTS_PER_WARNING == 0) {
            getLogger().warning("This member is still waiting, because " + problem);
        }
    }

    /**
     * Returns a node's address, or empty if that is this member's own. A node that has since stopped may still be
     * listed at the address that this process now uses.
     */
    private Optional<Address> peerAddress(Node node) {
        return resolve(node.host(), node.port()).filter(address -> !address.equals(local().address()));
    }

    /**
     * Reports this member as the leader if it is Hazelcast's master, and withdraws the report if it is not. The method
     * is synchronized, so that an outdated result from one thread cannot overwrite a newer result from another.
     */
    private synchronized void reportMaster() {
        if (local().isMaster()) {
            member().reportLeader(member().nodeId(), OptionalLong.empty());
        } else {
            member().clearLeaderReport();
        }
    }

    /**
     * Deregisters the node, and reports a failure unless the member was asked to stop (H2). Hazelcast calls this method
     * after the member has left its cluster and has begun to refuse operations.
     */
    @Override
    public void destroy() {
        try {
            ClusterMember registered = member;
            if (registered != null) {
                failure().ifPresent(registered::fail);
            }
            super.destroy();
        } finally {
            removeShutdownHook();
        }
    }

    private Optional<Throwable> failure() {
        if (startFailure != null || isStopRequested) {
            return Optional.ofNullable(startFailure);
        }
        return Optional.of(new HazelcastException("Hazelcast has stopped this member"));
    }

    private void removeShutdownHook() {
        Optional.ofNullable(interruptOnShutdown).ifPresent(InterruptOnShutdown::close);
    }

    /** Shuts the member down when its session ends permanently (B5). */
    private void shutDown(String reason) {
        getLogger().severe("Rollcall is shutting down this member, because " + reason);
        // Shut down on a new thread. This method runs on the session's thread, which must not be blocked for as long as
        // a graceful shutdown takes to migrate the member's partitions.
        // With a daemon thread, the JVM could exit with code 0 before this thread has finished.
        Thread.ofPlatform().name("rollcall-hazelcast-shutdown").daemon(false).start(this::leave);
    }

    private void leave() {
        try {
            local().lifecycle().shutdown();
        } finally {
            if (Boolean.parseBoolean((String) getProperties().get("exit-jvm"))) {
                System.exit(1);
            }
        }
    }
}
