package io.rollcall.xds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.xds.AdsSession.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A randomized test of {@link AdsSession}. Nodes join, become suspected and leave at random, while an xDS client
 * changes its subscriptions and acknowledges responses. Whenever the client has read all responses, its resources must
 * match those that a simple model predicts. The client must never receive the same response twice in a row.
 *
 * <p>A failure reports the seed of the run. Use {@code -Drollcall.seed=…} to repeat only that run.
 */
@Tag("e2e")
class RandomWalkTest {
    private static final int RUNS = 300;
    private static final int STEPS = 60;
    private static final int NODES = 6;
    private static final List<String> CAPABILITIES = List.of("raft", "gossip", "leader");
    private static final List<String> SERVICES =
            List.of("raft", "gossip", "all", "leader", "capability/leader", "capability/raft", "nobody");
    private static final List<String> HOSTS = List.of("10.0.0.1", "10.0.0.2", "10.0.0.3", "fd00::1", "node.example");

    @Test
    void theClientView_matchesTheModel_underRandomChanges() {
        Long seed = Long.getLong("rollcall.seed");
        Random seeds = new Random();
        for (int run = 0; run < (seed == null ? RUNS : 1); run++) {
            long runSeed = seed == null ? seeds.nextLong() : seed;
            try {
                new Run(new Random(runSeed)).execute();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("repeat with -Drollcall.seed=" + runSeed + ": " + e.getMessage(), e);
            }
        }
    }

    private static final class Run {
        private final Random random;
        private final TestNamespace namespace = new TestNamespace();
        private final Map<Integer, NodeStatus> statuses = new TreeMap<>();
        private final Map<Integer, NodeDetails> details = new HashMap<>();
        private int leader = -1;
        private final AdsSession session = new AdsSession(1);
        private final Map<ResourceType, List<String>> subscribed = new TreeMap<>();
        /** The client's current view of each resource type, by resource name. */
        private final Map<ResourceType, Map<String, Object>> clientView = new TreeMap<>();
        /** The last response of each type. An entry is removed when the client changes its subscription. */
        private final Map<ResourceType, List<Any>> sent = new TreeMap<>();

        Run(Random random) {
            this.random = random;
        }

        void execute() {
            for (int step = 0; step < STEPS; step++) {
                if (random.nextInt(3) == 0) {
                    changeSubscription();
                } else {
                    changeNode();
                }
                if (random.nextBoolean()) {
                    read();
                    subscribed.forEach((type, names) -> assertThat(clientView.get(type))
                            .as(type + " " + names)
                            .isEqualTo(expected(type, names)));
                }
            }
        }

        private void changeNode() {
            int id = random.nextInt(NODES);
            switch (statuses.containsKey(id) ? random.nextInt(4) : 0) {
                case 0 -> {
                    List<String> capabilities = new ArrayList<>(CAPABILITIES);
                    capabilities.removeIf(_ -> random.nextBoolean());
                    String host = HOSTS.get(random.nextInt(HOSTS.size()));
                    details.put(id, new NodeDetails(host, 5000, capabilities, Map.of()));
                    setStatus(id, NodeStatus.ACTIVE);
                }
                case 1 -> setStatus(id, NodeStatus.values()[random.nextInt(3)]);
                case 2 -> {
                    namespace.leave(id);
                    statuses.remove(id);
                }
                default -> {
                    namespace.setLeader(id);
                    leader = id;
                }
            }
        }

        private void setStatus(int id, NodeStatus status) {
            namespace.join(id, details.get(id), status);
            statuses.put(id, status);
        }

        private void changeSubscription() {
            ResourceType type = ResourceType.values()[random.nextInt(4)];
            List<String> names = new ArrayList<>(SERVICES);
            names.removeIf(_ -> random.nextInt(3) > 0);
            if (names.isEmpty() && !subscribed.containsKey(type)) {
                names.add("raft"); // Avoid an empty first request, which xDS may treat as a wildcard subscription.
            }
            session.subscribe(type, names);
            subscribed.put(type, names);
            sent.remove(type);
            clientView.computeIfAbsent(type, _ -> new TreeMap<>()).keySet().retainAll(names);
        }

        private void read() {
            Resources resources = namespace.resources();
            for (Optional<Response> next = session.next(resources); next.isPresent(); next = session.next(resources)) {
                DiscoveryResponse response = SentResources.read(next.get());
                ResourceType type = ResourceType.of(response.getTypeUrl()).orElseThrow();
                Map<String, Object> contents = SentResources.contents(response);
                if (type.requiresFullState()) {
                    clientView.put(type, contents);
                } else {
                    clientView.get(type).putAll(contents);
                    assertThat(sent.put(type, response.getResourcesList()))
                            .as("a response must differ from the previous one")
                            .isNotEqualTo(response.getResourcesList());
                }
                assertThat(session.acknowledge(type)).isTrue();
            }
        }

        private Map<String, Object> expected(ResourceType type, List<String> names) {
            Map<String, Object> expected = new TreeMap<>();
            for (String name : names) {
                List<String> addresses = addresses(name);
                switch (type) {
                    case LISTENERS -> expected.put(name, "listener");
                    case ROUTES -> expected.put(name, "routes");
                    case ENDPOINTS -> expected.put(name, addresses);
                    case CLUSTERS -> {
                        if (!addresses.isEmpty()) {
                            expected.put(name, "cluster");
                        }
                    }
                }
            }
            return expected;
        }

        /**
         * Returns the expected addresses of the service's live nodes. A draining address is marked with a leading minus
         * sign. An address is draining if all nodes at that address are suspected, unless the service has no active
         * node at all.
         */
        private List<String> addresses(String service) {
            Map<String, Boolean> isActive = new TreeMap<>();
            statuses.forEach((id, status) -> {
                String host = details.get(id).host();
                if (status != NodeStatus.FAILED && !host.equals("node.example") && belongsTo(id, service)) {
                    isActive.merge(host + ":5000", status == NodeStatus.ACTIVE, Boolean::logicalOr);
                }
            });
            boolean isAnyActive = isActive.containsValue(true);
            return isActive.entrySet().stream()
                    .map(entry -> (isAnyActive && !entry.getValue() ? "-" : "") + entry.getKey())
                    .sorted()
                    .toList();
        }

        private boolean belongsTo(int id, String service) {
            return switch (service) {
                case "all" -> true;
                case "leader" -> id == leader;
                default -> details.get(id).capabilities().contains(service.substring(service.lastIndexOf('/') + 1));
            };
        }
    }
}
