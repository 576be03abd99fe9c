package io.rollcall.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.rollcall.mesh.AdsSession.Response;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Nodes join, are suspected and leave at random, while a client asks for other services, accepts and rejects. Whenever
 * it has read all, it knows what a plain model says, and it was never sent the same twice.
 *
 * <p>Seen red: the same empty endpoints sent twice, once because nobody was there and once because all were left out.
 *
 * <p>A failure tells the run's seed: {@code -Drollcall.seed=…} repeats that run alone.
 */
class RandomWalkTest {
    private static final int RUNS = 300;
    private static final int STEPS = 60;
    private static final int NODES = 6;
    private static final List<String> CAPABILITIES = List.of("raft", "gossip", "leader");
    private static final List<String> SERVICES =
            List.of("raft", "gossip", "all", "leader", "capability/leader", "capability/raft", "nobody");
    private static final List<String> HOSTS = List.of("10.0.0.1", "10.0.0.2", "10.0.0.3", "fd00::1", "node.example");

    @Test
    void theClient_knowsWhatThereIs_whateverHappens() {
        Long seed = Long.getLong("rollcall.seed");
        Random seeds = new Random();
        for (int run = 0; run < (seed == null ? RUNS : 1); run++) {
            long one = seed == null ? seeds.nextLong() : seed;
            try {
                new Run(new Random(one)).go();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("repeat with -Drollcall.seed=" + one + ": " + e.getMessage(), e);
            }
        }
    }

    private static final class Run {
        private final Random random;
        private final TestNamespace namespace = new TestNamespace();
        private final Map<Integer, NodeStatus> statuses = new TreeMap<>();
        private final Map<Integer, NodeDetails> details = new HashMap<>();
        private int leader;
        private final AdsSession session = new AdsSession(1);
        private final Map<ResourceType, List<String>> wanted = new TreeMap<>();
        /** What the client was told last of each type, by name. */
        private final Map<ResourceType, Map<String, Object>> told = new TreeMap<>();
        /** The last response of each type, unless the client has asked for something else since. */
        private final Map<ResourceType, List<Any>> sent = new TreeMap<>();

        Run(Random random) {
            this.random = random;
        }

        void go() {
            for (int step = 0; step < STEPS; step++) {
                if (random.nextInt(3) == 0) {
                    ask();
                } else {
                    change();
                }
                if (random.nextBoolean()) {
                    read();
                    wanted.forEach((type, names) ->
                            assertThat(told.get(type)).as(type + " " + names).isEqualTo(expected(type, names)));
                }
            }
        }

        private void change() {
            int id = 1 + random.nextInt(NODES);
            switch (statuses.containsKey(id) ? random.nextInt(4) : 0) {
                case 0 -> {
                    List<String> capabilities = new ArrayList<>(CAPABILITIES);
                    capabilities.removeIf(word -> random.nextBoolean());
                    String host = HOSTS.get(random.nextInt(HOSTS.size()));
                    details.put(id, new NodeDetails(host, 5000, capabilities, Map.of()));
                    become(id, NodeStatus.ACTIVE);
                }
                case 1 -> become(id, NodeStatus.values()[random.nextInt(3)]);
                case 2 -> {
                    namespace.leave(id);
                    statuses.remove(id);
                }
                default -> {
                    namespace.lead(id);
                    leader = id;
                }
            }
        }

        private void become(int id, NodeStatus status) {
            namespace.join(id, details.get(id), status);
            statuses.put(id, status);
        }

        private void ask() {
            ResourceType type = ResourceType.values()[random.nextInt(4)];
            List<String> names = new ArrayList<>(SERVICES);
            names.removeIf(name -> random.nextInt(3) > 0);
            if (names.isEmpty() && !wanted.containsKey(type)) {
                names.add("raft"); // the first request without names is another matter
            }
            session.subscribe(type, names);
            wanted.put(type, names);
            sent.remove(type);
            told.computeIfAbsent(type, first -> new TreeMap<>()).keySet().retainAll(names);
        }

        private void read() {
            Resources resources = namespace.resources();
            for (Optional<Response> next = session.next(resources); next.isPresent(); next = session.next(resources)) {
                DiscoveryResponse response = SentResources.read(next.get());
                ResourceType type = ResourceType.of(response.getTypeUrl());
                Map<String, Object> contents = SentResources.contents(response);
                if (type.isWhole()) {
                    told.put(type, contents);
                } else {
                    told.get(type).putAll(contents);
                    assertThat(sent.put(type, response.getResourcesList()))
                            .as("the same again")
                            .isNotEqualTo(response.getResourcesList());
                }
                assertThat(session.takeAnswer(type)).isTrue();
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

        /** Each address of a live node that has the service; draining if only suspected nodes have it, and not all do. */
        private List<String> addresses(String service) {
            Map<String, Boolean> isActive = new TreeMap<>();
            statuses.forEach((id, status) -> {
                String host = details.get(id).host();
                if (status != NodeStatus.FAILED && !host.equals("node.example") && has(id, service)) {
                    isActive.merge(host + ":5000", status == NodeStatus.ACTIVE, Boolean::logicalOr);
                }
            });
            boolean isAnyActive = isActive.containsValue(true);
            return isActive.entrySet().stream()
                    .map(one -> (isAnyActive && !one.getValue() ? "-" : "") + one.getKey())
                    .sorted()
                    .toList();
        }

        private boolean has(int id, String service) {
            return switch (service) {
                case "all" -> true;
                case "leader" -> id == leader;
                default -> details.get(id).capabilities().contains(service.substring(service.lastIndexOf('/') + 1));
            };
        }
    }
}
