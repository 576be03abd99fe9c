package io.rollcall.hazelcast;

import com.hazelcast.cluster.Address;
import com.hazelcast.logging.ILogger;
import com.hazelcast.spi.discovery.DiscoveryNode;
import io.rollcall.client.ClusterView;
import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.WatchListener;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Supplies a Hazelcast client with the members' addresses. They come from a watch of the namespace, so the last known
 * addresses remain available while the gateway is down.
 */
final class ClientDiscovery extends RollcallDiscoveryStrategy {
    private volatile @Nullable ClusterWatch watch;

    @SuppressWarnings("rawtypes") // Hazelcast's constructor uses the raw type.
    ClientDiscovery(ILogger logger, Map<String, Comparable> properties) {
        super(logger, properties);
    }

    /**
     * Starts the watch, and waits for its first attempt to reach the gateway. If the failure is permanent, as with
     * refused credentials, this method throws and the Hazelcast client does not start. After a transient failure, the
     * client starts, and its own connection strategy decides how long to retry.
     */
    @Override
    public void start() {
        CompletableFuture<Optional<GatewayException>> firstFailure = new CompletableFuture<>();
        watch = connect().watch(new WatchListener() {
            @Override
            public void viewChanged(ClusterView view) {
                firstFailure.complete(Optional.empty());
            }

            @Override
            public void outage(GatewayException cause) {
                getLogger().warning("Cannot get the members from Rollcall: " + cause.getMessage());
                firstFailure.complete(Optional.of(cause));
            }
        });
        Optional<GatewayException> refusal = firstFailure.join().filter(failure -> !failure.isTransient());
        if (refusal.isPresent()) {
            destroy();
            throw refusal.get();
        }
    }

    @Override
    public Iterable<DiscoveryNode> discoverNodes() {
        return discover(Optional.ofNullable(watch).flatMap(ClusterWatch::view), this::clientAddress);
    }

    private Optional<Address> clientAddress(Node node) {
        String port = node.metadata().get(CLIENT_PORT);
        return resolve(
                node.metadata().getOrDefault(CLIENT_HOST, node.host()),
                port == null ? node.port() : Integer.parseInt(port));
    }
}
