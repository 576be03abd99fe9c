package io.rollcall.hazelcast;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.ConfigAccessor;
import com.hazelcast.config.InvalidConfigurationException;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.core.LifecycleService;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.cluster.impl.DiscoveryJoiner;
import com.hazelcast.spi.properties.ClusterProperty;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The Hazelcast member in this process. Only this class and {@link MemberHook} use Hazelcast's internal API, so check
 * both when upgrading Hazelcast.
 */
final class LocalMember {
    private static final long POLL_MILLIS = 20;

    private final Node node;
    private final ClusterServiceImpl cluster;

    /**
     * Wraps a Hazelcast member, and checks its configuration.
     *
     * @throws InvalidConfigurationException if the configuration would make Hazelcast start the member without using
     *     {@link RollcallDiscoveryStrategy}
     */
    LocalMember(Node node) {
        this.node = node;
        this.cluster = node.getClusterService();
        if (!(node.getJoiner() instanceof DiscoveryJoiner)) {
            throw new InvalidConfigurationException("Set the property hazelcast.discovery.enabled to true. Otherwise"
                    + " Hazelcast ignores RollcallDiscoveryStrategy, and each member creates its own cluster.");
        }
        JoinConfig join =
                ConfigAccessor.getActiveMemberNetworkConfig(node.getConfig()).getJoin();
        if (join.getTcpIpConfig().getRequiredMember() != null) {
            throw new InvalidConfigurationException("Remove required-member from the tcp-ip section. Hazelcast uses"
                    + " that member instead of RollcallDiscoveryStrategy, even if tcp-ip is disabled.");
        }
    }

    Address address() {
        return node.getThisAddress();
    }

    /**
     * Returns the separate address at which this member accepts clients, or empty if they connect to {@link #address}.
     */
    Optional<Address> clientAddress() {
        return Optional.ofNullable(node.getLocalMember().getAddressMap().get(EndpointQualifier.CLIENT));
    }

    Duration joinTimeout() {
        return Duration.ofMillis(node.getProperties().getMillis(ClusterProperty.MAX_JOIN_SECONDS));
    }

    /** Makes this member the master of a new cluster. Returns false if the member has already joined a cluster. */
    boolean createCluster() {
        return cluster.getClusterJoinManager().setThisMemberAsMaster();
    }

    /**
     * Asks the given members for the master's address, and waits until this member has joined or the timeout has
     * elapsed. Whenever one of them responds, Hazelcast itself sends a join request to the master. A late response can
     * therefore make this member join after this method has returned.
     */
    void requestJoin(List<Address> members, Duration timeout) throws InterruptedException {
        members.forEach(cluster.getClusterJoinManager()::sendMasterQuestion);
        // Poll instead of calling Hazelcast's blockOnJoin. That method returns after every response, even if the member
        // has not joined yet, and it does not notice a join that completed before the call.
        for (long waited = 0; waited < timeout.toMillis() && !hasJoined(); waited += POLL_MILLIS) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    boolean hasJoined() {
        return cluster.isJoined();
    }

    boolean isInClusterWith(Address member) {
        return cluster.getMember(member) != null;
    }

    /**
     * Returns whether this member is the master, which in Hazelcast is the oldest member of the cluster. Returns false
     * while this member is merging into another cluster.
     */
    boolean isMaster() {
        return cluster.isMaster();
    }

    /** Runs the listener after each event that may have changed {@link #isMaster}. */
    void addMasterListener(Runnable listener) {
        cluster.addMembershipListener(new MembershipAdapter() {
            @Override
            public void memberRemoved(MembershipEvent event) {
                listener.run();
            }
        });
        lifecycle().addLifecycleListener(_ -> listener.run()); // These events include the end of a merge.
    }

    /**
     * Runs the listener before the member stops on request: from the application, from Hazelcast's shutdown hook, or
     * from an operator who shuts down the member or its cluster.
     *
     * <p>Hazelcast also stops a member by itself, in two ways. If the cluster refuses the member, or after an I/O or
     * out-of-memory error, it stops the member without a lifecycle event. If the member cannot join again during a
     * split-brain merge, there is an event, but the member is in no cluster at that time.
     */
    void addStopRequestListener(Runnable listener) {
        lifecycle().addLifecycleListener(event -> {
            if (event.getState() == LifecycleState.SHUTTING_DOWN && node.isRunning() && hasJoined()) {
                listener.run();
            }
        });
    }

    LifecycleService lifecycle() {
        return node.hazelcastInstance.getLifecycleService();
    }
}
