package io.rollcall.hazelcast;

import com.hazelcast.cluster.Address;
import com.hazelcast.logging.ILogger;
import com.hazelcast.spi.discovery.AbstractDiscoveryStrategy;
import com.hazelcast.spi.discovery.DiscoveryNode;
import com.hazelcast.spi.discovery.SimpleDiscoveryNode;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.Node;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds a Hazelcast cluster through a Rollcall gateway. Name this class in the {@code discovery-strategies} of a member
 * or a client, with the properties of {@link GatewayClientBuilder#settings}, and set the Hazelcast property {@code
 * hazelcast.discovery.enabled}.
 *
 * <p>A member creates a cluster only if it holds the namespace's bootstrap grant. It shuts down if it must leave
 * its cluster. If the strategy's property {@code exit-jvm} is {@code true}, the JVM then exits too.
 *
 * <p>Set {@code hazelcast.shutdownhook.policy} to {@code GRACEFUL}, so that a member that receives SIGTERM hands its
 * entries over before it exits. With Hazelcast's default, a rolling restart can lose all entries. Allow enough time for
 * the handover, for example with {@code terminationGracePeriodSeconds} in Kubernetes.
 *
 * <p>A client never registers as a node, and needs only a reader's credentials. In {@code hazelcast-client.xml}, put
 * {@code discovery-strategies} directly under {@code network}.
 *
 * <p>The strategy uses Hazelcast's internal classes, so test it before you upgrade Hazelcast.
 */
public abstract sealed class RollcallDiscoveryStrategy extends AbstractDiscoveryStrategy
        permits MemberDiscovery, ClientDiscovery {
    static final String CAPABILITY = "hazelcast";

    // These metadata keys are present only if a member accepts clients at a separate address (advanced-network).
    static final String CLIENT_HOST = "hazelcast.client-host";
    static final String CLIENT_PORT = "hazelcast.client-port";

    private volatile @Nullable GatewayClient gateway;

    @SuppressWarnings("rawtypes") // Hazelcast's constructor uses the raw type.
    RollcallDiscoveryStrategy(ILogger logger, Map<String, Comparable> properties) {
        super(logger, properties);
    }

    /** Returns a new client, which {@link #destroy} closes. */
    GatewayClient connect() {
        GatewayClient client = GatewayClient.builder()
                .settings(name -> (String) getProperties().get(name))
                .build();
        gateway = client;
        return client;
    }

    @Override
    public void destroy() {
        GatewayClient client = gateway;
        if (client != null) {
            client.close();
        }
    }

    /**
     * Returns the addresses of the Hazelcast members in the current epoch. Suspected members are included, because a
     * member that has lost its connection to the gateway may still be reachable by other members and clients.
     */
    static List<DiscoveryNode> discover(Optional<ClusterView> latest, Function<Node, Optional<Address>> address) {
        return latest.stream()
                .flatMap(view -> view.nodes().values().stream().filter(node -> node.epoch() == view.epoch()))
                .filter(node -> !node.joining() && isHazelcast(node))
                .flatMap(node -> address.apply(node).stream())
                .<DiscoveryNode>map(SimpleDiscoveryNode::new)
                .toList();
    }

    static boolean isHazelcast(Node node) {
        return node.capabilities().contains(CAPABILITY);
    }

    /**
     * Resolves a member's address. Returns empty instead of throwing if the host is unknown, so that one missing DNS
     * record does not prevent the discovery of the other members.
     */
    Optional<Address> resolve(String host, int port) {
        try {
            return Optional.of(new Address(host, port));
        } catch (UnknownHostException e) {
            getLogger().warning("Skipping a member, because its host name cannot be resolved: " + e.getMessage());
            return Optional.empty();
        }
    }
}
