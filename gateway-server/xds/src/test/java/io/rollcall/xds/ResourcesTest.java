package io.rollcall.xds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UInt32Value;
import io.envoyproxy.envoy.config.core.v3.Locality;
import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.envoyproxy.envoy.config.endpoint.v3.LocalityLbEndpoints;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.threads.WatchedThread;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests that the generated resources are valid for xDS clients. gRPC clients reject a whole service if a single
 * endpoint is invalid.
 */
class ResourcesTest {
    private static final int CLIENT = 1;

    private final TestNamespace namespace = new TestNamespace();

    private static ClusterLoadAssignment endpoints(Resources resources, String service, int client) {
        var response = new AdsSession.Response(
                ResourceType.ENDPOINTS, "1", List.of(resources.get(ResourceType.ENDPOINTS, service, client)));
        return SentResources.unpack(SentResources.read(response).getResources(0), ClusterLoadAssignment.class);
    }

    private List<String> addresses(String service) {
        return SentResources.addresses(endpoints(namespace.resources(), service, CLIENT));
    }

    private boolean hasCluster(String service) {
        return !namespace
                .resources()
                .contentVersion(ResourceType.CLUSTERS, service, CLIENT)
                .equals(Resources.ABSENT);
    }

    @Test
    void aService_isACapability_orAllNodes_orTheLeader() {
        namespace.join(1).join(2).setLeader(2);
        namespace.join(3, new NodeDetails("10.0.0.3", 5000, List.of("gossip", "leader"), Map.of()), NodeStatus.ACTIVE);
        namespace.join(4, "10.0.0.4", NodeStatus.FAILED, Map.of());
        assertThat(addresses("raft")).containsExactly("10.0.0.1:5000", "10.0.0.2:5000");
        assertThat(addresses("all")).containsExactly("10.0.0.1:5000", "10.0.0.2:5000", "10.0.0.3:5000");
        assertThat(addresses("leader")).containsExactly("10.0.0.2:5000");
        assertThat(addresses("capability/leader")).containsExactly("10.0.0.3:5000");
        assertThat(addresses("capability/raft")).isEqualTo(addresses("raft"));
        assertThat(addresses("nobody")).isEmpty();
        assertThat(namespace.resources().services())
                .containsExactlyInAnyOrder("all", "leader", "raft", "gossip", "capability/leader");
    }

    @Test
    void b3_onlyReadyNodes_areEndpoints() {
        namespace.join(1, NodeRole.JOINING).setBootstrap(1, false).join(2).join(3, NodeRole.JOINING_INELIGIBLE);
        assertThat(hasCluster("raft")).isFalse();
        assertThat(hasCluster("all")).isFalse();

        namespace.join(4, NodeRole.INELIGIBLE).join(5, NodeRole.JOINING);
        namespace.join(6, NodeRole.UNREADY).join(7, NodeRole.UNREADY_INELIGIBLE);
        assertThat(addresses("raft")).containsExactly("10.0.0.4:5000");

        namespace.join(1).setBootstrap(1, true);
        assertThat(addresses("raft")).containsExactly("10.0.0.1:5000", "10.0.0.2:5000", "10.0.0.4:5000");
        assertThat(addresses("all")).isEqualTo(addresses("raft"));
    }

    @Test
    void theLeaderService_followsTheLeader() {
        namespace.join(1).join(2).setLeader(1);
        assertThat(addresses("leader")).containsExactly("10.0.0.1:5000");
        namespace.setLeader(2);
        assertThat(addresses("leader")).containsExactly("10.0.0.2:5000");
        namespace.leave(2);
        assertThat(hasCluster("leader")).as("there is no leader").isFalse();
    }

    @Test
    void nodesRegisteredByHostName_areExcludedAndReported() {
        namespace
                .join(1)
                .join(2, "node-2.example", NodeStatus.ACTIVE, Map.of())
                .join(3, "fe80::1%eth0", NodeStatus.ACTIVE, Map.of())
                .join(4, "fd00::4", NodeStatus.ACTIVE, Map.of());
        Resources resources = namespace.resources();
        assertThat(SentResources.addresses(endpoints(resources, "raft", CLIENT)))
                .containsExactly("10.0.0.1:5000", "fd00::4:5000");
        assertThat(resources.excludedNodes().keySet()).containsExactly(NodeId.of(2), NodeId.of(3));
    }

    @Test
    void aDuplicateAddress_isSentOnce_preferringAnActiveNode() {
        namespace
                .join(1, "10.0.0.9", NodeStatus.SUSPECTED, Map.of())
                .join(2, "10.0.0.9", NodeStatus.ACTIVE, Map.of())
                .join(3, "10.0.0.9", NodeStatus.ACTIVE, Map.of());
        Resources resources = namespace.resources();
        assertThat(SentResources.addresses(endpoints(resources, "raft", CLIENT)))
                .as("the address is healthy")
                .containsExactly("10.0.0.9:5000");
        assertThat(resources.excludedNodes())
                .containsExactly(
                        Map.entry(NodeId.of(1), "has the same address as node 2"),
                        Map.entry(NodeId.of(3), "has the same address as node 2"));
    }

    @Test
    void suspectedNodes_drain_whileAnotherIsHealthy() {
        namespace.join(1).join(2).setStatus(2, NodeStatus.SUSPECTED);
        assertThat(addresses("raft")).containsExactly("-10.0.0.2:5000", "10.0.0.1:5000");
        namespace.setStatus(1, NodeStatus.SUSPECTED);
        assertThat(addresses("raft"))
                .as("suspected nodes are healthy if no node is active")
                .containsExactly("10.0.0.1:5000", "10.0.0.2:5000");
    }

    @Test
    void thePort_comesFromMetadata_orDefaultsToTheRegisteredPort() {
        namespace
                .join(1, "10.0.0.1", NodeStatus.ACTIVE, Map.of("port.raft", "7000", "port.all", "7001"))
                .join(2, "10.0.0.2", NodeStatus.ACTIVE, Map.of("port.raft", "65536"))
                .join(3, "10.0.0.3", NodeStatus.ACTIVE, Map.of("port.raft", "http"))
                .join(4, "10.0.0.4", NodeStatus.ACTIVE, Map.of("port.raft", "+7000"))
                .join(5, "10.0.0.5", NodeStatus.ACTIVE, Map.of("port.raft", "\u0667000"));
        Resources resources = namespace.resources();
        assertThat(SentResources.addresses(endpoints(resources, "raft", CLIENT)))
                .containsExactly("10.0.0.1:7000");
        assertThat(resources.excludedNodes().keySet())
                .containsExactly(NodeId.of(2), NodeId.of(3), NodeId.of(4), NodeId.of(5));
        assertThat(addresses("capability/raft")).containsExactly("10.0.0.1:7000");
        assertThat(addresses("all")).hasSize(5).startsWith("10.0.0.1:7001", "10.0.0.2:5000", "10.0.0.3:5000");
    }

    @Test
    void eachZone_isAPriorityZeroLocality_weightedByItsHealthyNodes() {
        namespace
                .join(1, "10.0.0.1", NodeStatus.ACTIVE, Map.of("zone", "b"))
                .join(2, "10.0.0.2", NodeStatus.ACTIVE, Map.of("zone", "b"))
                .join(3, "10.0.0.3", NodeStatus.SUSPECTED, Map.of("zone", "b"))
                .join(4, "10.0.0.4", NodeStatus.SUSPECTED, Map.of("zone", "c"))
                .join(5);
        List<LocalityLbEndpoints> zones =
                endpoints(namespace.resources(), "raft", CLIENT).getEndpointsList();
        assertThat(zones)
                .allMatch(LocalityLbEndpoints::hasLocality)
                .allMatch(zone -> zone.getPriority() == 0)
                .flatExtracting(LocalityLbEndpoints::getLbEndpointsList)
                .allMatch(endpoint -> endpoint.getLoadBalancingWeight().getValue() == 1);
        assertThat(zones)
                .extracting(LocalityLbEndpoints::getLocality)
                .extracting(Locality::getZone)
                .containsExactly("", "b", "c");
        assertThat(zones)
                .extracting(LocalityLbEndpoints::getLoadBalancingWeight)
                .extracting(UInt32Value::getValue)
                .containsExactly(1, 2, 1);
    }

    /**
     * A node's zone name is copied into the endpoint list of every service that includes the node. These copies do not
     * count against any memory quota, so the length of a zone name must be limited.
     */
    @Test
    void aZoneThatIsTooLong_isIgnored() {
        String longest = "z".repeat(Endpoints.MAX_ZONE_LENGTH);
        namespace
                .join(1, "10.0.0.1", NodeStatus.ACTIVE, Map.of("zone", longest))
                .join(2, "10.0.0.2", NodeStatus.ACTIVE, Map.of("zone", longest + "z"));
        assertThat(endpoints(namespace.resources(), "raft", CLIENT).getEndpointsList())
                .extracting(zone -> zone.getLocality().getZone())
                .containsExactly("", longest);
    }

    /**
     * When a service has no valid endpoints left, the gateway must delete its xDS Cluster resource. Sending an empty
     * endpoint list is not enough, because a connected client would keep calling the node that it used before.
     */
    @Test
    void aCluster_isDeleted_whenItHasNoValidEndpoints() {
        assertThat(hasCluster("raft")).isFalse();
        namespace.join(1, "node-1.example", NodeStatus.ACTIVE, Map.of());
        assertThat(hasCluster("raft")).isFalse();
        namespace.join(2);
        assertThat(hasCluster("raft")).isTrue();
        namespace.setStatus(2, NodeStatus.FAILED);
        assertThat(hasCluster("raft")).isFalse();
    }

    /** A resource's version depends only on the current nodes, not on the history of changes. */
    @Test
    void theSameNodes_haveTheSameVersion_onEveryGateway() {
        String version = namespace.join(1).join(2).resources().contentVersion(ResourceType.ENDPOINTS, "raft", CLIENT);
        TestNamespace other = new TestNamespace().join(2).join(3).join(1).leave(3);
        assertThat(other.state().revision()).isNotEqualTo(namespace.state().revision());
        assertThat(other.resources().contentVersion(ResourceType.ENDPOINTS, "raft", CLIENT))
                .isEqualTo(version)
                .hasSize(16);
        assertThat(other.setStatus(1, NodeStatus.SUSPECTED)
                        .resources()
                        .contentVersion(ResourceType.ENDPOINTS, "raft", CLIENT))
                .isNotEqualTo(version);
    }

    @Test
    void aLargeService_isShardedAcrossClients_withinTheSizeLimit() {
        for (int id = 1; id <= 250; id++) {
            namespace.join(id);
        }
        int maxBytes = 4_000;
        Resources resources = namespace.resources(maxBytes);
        Set<String> servedAddresses = new HashSet<>();
        List<Integer> shardSizes = new ArrayList<>();
        for (int client = 0; client < 100; client++) {
            assertThat(resources.get(ResourceType.ENDPOINTS, "raft", client).size())
                    .isLessThanOrEqualTo(maxBytes);
            List<String> shard = SentResources.addresses(endpoints(resources, "raft", client));
            assertThat(shard).isEqualTo(SentResources.addresses(endpoints(resources, "raft", client)));
            servedAddresses.addAll(shard);
            shardSizes.add(shard.size());
        }
        assertThat(servedAddresses).as("every node has clients").hasSize(250);
        assertThat(shardSizes).as("there are as few shards as possible").allMatch(size -> size > 30);
    }

    /**
     * When a service's endpoint list exceeds the size limit, the list is split into shards, and each client receives
     * one shard. When the number of shards doubles, each client keeps about half of its nodes and does not have to
     * connect to any new ones.
     */
    @Test
    void whenTheShardCountDoubles_eachClientKeepsASubsetOfItsNodes() {
        for (int id = 1; id <= 250; id++) {
            namespace.join(id);
        }
        Resources fewerShards = namespace.resources(7_000);
        Resources moreShards = namespace.resources(3_000);
        for (int client = 0; client < 20; client++) {
            List<String> before = SentResources.addresses(endpoints(fewerShards, "raft", client));
            List<String> after = SentResources.addresses(endpoints(moreShards, "raft", client));
            assertThat(before).containsAll(after).hasSizeGreaterThan(after.size());
        }
    }

    /**
     * A large endpoint list is split into shards by node ID. A tenant could choose IDs that all fall into one shard, so
     * splitting must stop even if that shard never becomes small enough.
     */
    @Test
    void theShardCount_isLimited_evenIfAShardIsStillTooLarge() {
        int tooSmallForOneNode = 1;
        Endpoints endpoints =
                Endpoints.of("raft", namespace.join(1).state().liveNodes().toList());
        assertThat(EncodedEndpoints.of("raft", endpoints, tooSmallForOneNode)
                        .shards()
                        .size())
                .isEqualTo(EncodedEndpoints.MAX_SHARDS);
    }

    /**
     * The encoding thread must report progress after each service. Encoding many services can take a long time, and the
     * watchdog terminates the process if a shared thread reports no progress for too long.
     */
    @Test
    void encodingAService_reportsProgressToTheWatchdog() {
        Resources resources = namespace.join(1).resources();
        WatchedThread thread = new WatchedThread();
        Runnable lookup = () -> resources.contentVersion(ResourceType.ENDPOINTS, "raft", CLIENT);
        assertThat(thread.reportsProgressDuring(lookup)).isTrue();
        assertThat(thread.reportsProgressDuring(lookup))
                .as("a cached service is not encoded again")
                .isFalse();
    }
}
