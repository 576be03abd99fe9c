package io.rollcall.xds;

import com.google.common.base.Suppliers;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.threads.ThreadHeartbeat;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The xDS resources of one namespace at one revision. A client subscribes to a service, which is a group of the
 * namespace's {@linkplain NamespaceState#isReady ready} nodes:
 *
 * <pre>
 *   xds:///raft                nodes with the capability "raft"
 *   xds:///all                 all nodes
 *   xds:///leader              the current leader
 *   xds:///capability/leader   nodes with the capability "leader" (the prefix is needed for "all" and "leader")
 * </pre>
 *
 * Each service has four xDS resources, all named after the service: a listener, a route configuration, a cluster and
 * the cluster's endpoints. The listener, routes and (possibly empty) endpoints exist for every name, so a client never
 * waits for a resource that will not arrive. The cluster exists only while the service has at least one endpoint. When
 * the last endpoint disappears, a connected grpc-java 1.83 client that receives only an empty endpoint list keeps
 * calling that node. Deleting the cluster is the only way to stop those calls.
 *
 * <p>After a forced reset, clients stop calling each member until it registers in the new epoch, but keep calling the
 * nodes that are not leader-eligible. When a gateway with {@code store: memory} restarts, they lose all nodes until
 * those register again, so xDS needs a durable store.
 *
 * <p>Resources are built on demand. This class is thread-safe.
 */
final class Resources {
    static final String ALL = "all";
    static final String LEADER = "leader";
    static final String CAPABILITY_PREFIX = "capability/";

    /**
     * The value of {@link #contentVersion} for a resource whose content depends only on its name and therefore never
     * changes.
     */
    private static final String FIXED = "fixed";

    /** The value of {@link #contentVersion} for a resource that does not exist. */
    static final String ABSENT = "absent";

    static {
        // Encode a dummy service to load the protobuf classes now. The gateway measures how long encoding takes, and
        // updates clients less often if it is slow. Class loading takes longer than most encodings, so it would
        // otherwise make the first real encoding look slow, and delay the next update.
        EncodedEndpoints.of(
                ALL,
                new Endpoints(List.of(new Endpoints.Endpoint(NodeId.of(1), "127.0.0.1", 1, "", true)), new TreeMap<>()),
                EncodedEndpoints.MAX_SHARD_BYTES);
    }

    private final NamespaceState state;
    private final EncodingTime encodingTime;
    private final int maxBytes;
    /**
     * The encoded endpoints by service name. Services without nodes are not cached, so clients cannot grow this map by
     * requesting arbitrary names.
     */
    private final Map<String, EncodedEndpoints> services = new ConcurrentHashMap<>();

    private final Supplier<Map<String, List<Node>>> byCapability = Suppliers.memoize(this::indexByCapability);

    /** @param encodingTime accumulates the time spent encoding endpoints */
    Resources(NamespaceState state, EncodingTime encodingTime) {
        this(state, encodingTime, EncodedEndpoints.MAX_SHARD_BYTES);
    }

    /**
     * @param maxBytes the maximum size in bytes of one endpoints resource; a larger endpoint list is split into shards
     */
    Resources(NamespaceState state, EncodingTime encodingTime, int maxBytes) {
        this.state = state;
        this.encodingTime = encodingTime;
        this.maxBytes = maxBytes;
    }

    long revision() {
        return state.revision();
    }

    /**
     * Returns a string that identifies the current content of a resource, or {@link #ABSENT} if the resource does not
     * exist. This is cheap once the endpoints are encoded.
     *
     * @param clientHash a hash of the client's identity. If a service is very large, each client receives only a subset
     *     of the service's endpoints, and this hash selects the subset; see {@link EncodedEndpoints#shardFor}.
     */
    String contentVersion(ResourceType type, String service, int clientHash) {
        return switch (type) {
            case LISTENERS, ROUTES -> FIXED;
            case CLUSTERS -> {
                EncodedEndpoints endpoints = endpoints(service);
                yield endpoints == null || endpoints.isEmpty() ? ABSENT : FIXED;
            }
            case ENDPOINTS -> {
                EncodedEndpoints endpoints = endpoints(service);
                yield endpoints == null || endpoints.isEmpty()
                        ? FIXED
                        : endpoints.shardFor(clientHash).version();
            }
        };
    }

    /**
     * Returns an encoded resource. The resource must exist, which means that {@link #contentVersion} does not return
     * {@link #ABSENT} for it.
     */
    EncodedResource get(ResourceType type, String service, int clientHash) {
        return switch (type) {
            case LISTENERS -> EncodedResource.of(ResourceMessages.listener(service));
            case ROUTES -> EncodedResource.of(ResourceMessages.routes(service));
            case CLUSTERS -> EncodedResource.of(ResourceMessages.cluster(service));
            case ENDPOINTS -> {
                EncodedEndpoints endpoints = endpoints(service);
                yield endpoints == null
                        ? EncodedResource.of(ResourceMessages.endpoints(service, List.of()))
                        : endpoints.shardFor(clientHash);
            }
        };
    }

    /** Returns the names of all services that have nodes. */
    List<String> services() {
        List<String> names = new ArrayList<>(List.of(ALL, LEADER));
        byCapability.get().keySet().forEach(capability -> names.add(serviceName(capability)));
        names.removeIf(name -> nodes(name).isEmpty());
        return names;
    }

    private static String serviceName(String capability) {
        boolean isReserved =
                capability.equals(ALL) || capability.equals(LEADER) || capability.startsWith(CAPABILITY_PREFIX);
        return isReserved ? CAPABILITY_PREFIX + capability : capability;
    }

    /**
     * Returns the nodes that were omitted from an endpoint list, each mapped to the reason. Only services that clients
     * have requested so far are considered.
     */
    SortedMap<NodeId, String> excludedNodes() {
        SortedMap<NodeId, String> all = new TreeMap<>();
        services.values().forEach(service -> all.putAll(service.excludedNodes()));
        return all;
    }

    /** Returns the encoded endpoints of a service, or null if the service has no nodes. */
    private @Nullable EncodedEndpoints endpoints(String service) {
        EncodedEndpoints cached = services.get(service);
        if (cached != null) {
            return cached;
        }
        List<Node> nodes = nodes(service);
        if (nodes.isEmpty()) {
            return null;
        }
        EncodedEndpoints encoded = services.computeIfAbsent(
                service,
                name -> encodingTime.measure(
                        () -> EncodedEndpoints.of(name, Endpoints.of(withoutPrefix(name), nodes), maxBytes)));
        // One client may request many large services. Report progress after each, so that the watchdog does not
        // consider this thread hung.
        ThreadHeartbeat.reportProgress();
        return encoded;
    }

    private List<Node> nodes(String service) {
        return switch (service) {
            case ALL -> state.readyNodes().toList();
            case LEADER -> state.leaderNode().stream().toList();
            default -> byCapability.get().getOrDefault(withoutPrefix(service), List.of());
        };
    }

    private static String withoutPrefix(String service) {
        return service.startsWith(CAPABILITY_PREFIX) ? service.substring(CAPABILITY_PREFIX.length()) : service;
    }

    private Map<String, List<Node>> indexByCapability() {
        Map<String, List<Node>> index = new HashMap<>();
        state.readyNodes()
                .forEach(node -> node.details().capabilities().stream()
                        .distinct()
                        .forEach(capability -> index.computeIfAbsent(capability, _ -> new ArrayList<>())
                                .add(node)));
        return index;
    }
}
