package io.rollcall.mesh;

import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.watchdog.CheckIn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The xDS resources of one namespace at one revision. A client asks for a service, which is a group of its nodes:
 *
 * <pre>
 *   xds:///raft                nodes with the capability raft
 *   xds:///all                 all nodes
 *   xds:///leader              the current leader
 *   xds:///capability/leader   nodes with a capability of such a name
 * </pre>
 *
 * Each service has four resources of its name, so a client never waits for one in vain: listener, routes and endpoints
 * of any name, endpoints maybe without a node; and a cluster as long as there is a node. Clients that work go on calling
 * the last node when the endpoints are empty, and stop when the cluster is deleted.
 *
 * <p>Made when a client asks for them. Thread-safe.
 */
final class Resources {
    static final String ALL = "all";
    static final String LEADER = "leader";
    static final String CAPABILITY = "capability/";

    /** The content of a resource that its name alone decides. */
    private static final String FIXED = "fixed";

    /** The content of a resource that does not exist. */
    static final String ABSENT = "absent";

    static {
        // Loads the messages' classes now: that takes longer than most encodings, and would count as one.
        var unused = EncodedEndpoints.of(
                ALL,
                new Endpoints(List.of(new Endpoints.Endpoint(NodeId.of(1), "127.0.0.1", 1, "", true)), new TreeMap<>()),
                EncodedEndpoints.MOST_BYTES);
    }

    private final NamespaceState state;
    private final EncodingTime encoding;
    private final int mostBytes;
    /** Only of services that have nodes: there are no more of them than capabilities in the namespace. */
    private final Map<String, EncodedEndpoints> services = new ConcurrentHashMap<>();

    private volatile @Nullable Map<String, List<Node>> byCapability;

    /** @param encoding measures how long the endpoints take */
    Resources(NamespaceState state, EncodingTime encoding) {
        this(state, encoding, EncodedEndpoints.MOST_BYTES);
    }

    /** @param mostBytes of one resource */
    Resources(NamespaceState state, EncodingTime encoding, int mostBytes) {
        this.state = state;
        this.encoding = encoding;
        this.mostBytes = mostBytes;
    }

    long revision() {
        return state.revision();
    }

    /**
     * Returns what identifies the present content of a resource, {@link #ABSENT} included. Cheap once the endpoints are
     * encoded.
     *
     * @param client as for {@link EncodedEndpoints#partOf}
     */
    String content(ResourceType type, String service, int client) {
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
                        : endpoints.partOf(client).version();
            }
        };
    }

    /** Returns a resource whose content is not {@link #ABSENT}. */
    EncodedResource get(ResourceType type, String service, int client) {
        return switch (type) {
            case LISTENERS -> EncodedResource.of(ResourceMessages.listener(service));
            case ROUTES -> EncodedResource.of(ResourceMessages.routes(service));
            case CLUSTERS -> EncodedResource.of(ResourceMessages.cluster(service));
            case ENDPOINTS -> {
                EncodedEndpoints endpoints = endpoints(service);
                yield endpoints == null
                        ? EncodedResource.of(ResourceMessages.endpoints(service, List.of()))
                        : endpoints.partOf(client);
            }
        };
    }

    /** Returns the names of all services that have nodes. */
    List<String> services() {
        List<String> names = new ArrayList<>(List.of(ALL, LEADER));
        byCapability().keySet().forEach(capability -> names.add(name(capability)));
        names.removeIf(name -> nodes(name).isEmpty());
        return names;
    }

    private static String name(String capability) {
        boolean isReserved = capability.equals(ALL) || capability.equals(LEADER) || capability.startsWith(CAPABILITY);
        return isReserved ? CAPABILITY + capability : capability;
    }

    /** Returns the nodes that are left out of a service that somebody asked for, and why. */
    SortedMap<NodeId, String> leftOut() {
        SortedMap<NodeId, String> all = new TreeMap<>();
        services.values().forEach(service -> all.putAll(service.leftOut()));
        return all;
    }

    /** Returns null if the service has no nodes. */
    private @Nullable EncodedEndpoints endpoints(String service) {
        EncodedEndpoints known = services.get(service);
        if (known != null) {
            return known;
        }
        List<Node> nodes = nodes(service);
        if (nodes.isEmpty()) {
            return null;
        }
        EncodedEndpoints encoded = services.computeIfAbsent(
                service,
                name -> encoding.measure(
                        () -> EncodedEndpoints.of(name, Endpoints.of(withoutPrefix(name), nodes), mostBytes)));
        CheckIn.comeRound(); // one client may ask for many services, each with many nodes
        return encoded;
    }

    private List<Node> nodes(String service) {
        return switch (service) {
            case ALL -> state.liveNodes().toList();
            case LEADER -> state.leaderNode().stream().toList();
            default -> byCapability().getOrDefault(withoutPrefix(service), List.of());
        };
    }

    private static String withoutPrefix(String service) {
        return service.startsWith(CAPABILITY) ? service.substring(CAPABILITY.length()) : service;
    }

    private Map<String, List<Node>> byCapability() {
        Map<String, List<Node>> known = byCapability;
        if (known == null) {
            Map<String, List<Node>> made = new HashMap<>();
            state.liveNodes().forEach(node -> node.details().capabilities().stream()
                    .distinct()
                    .forEach(capability -> made.computeIfAbsent(capability, name -> new ArrayList<>())
                            .add(node)));
            known = made;
            byCapability = made; // two threads may make it: both are the same
        }
        return known;
    }
}
