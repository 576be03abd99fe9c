package io.rollcall.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UInt32Value;
import io.envoyproxy.envoy.config.core.v3.Locality;
import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.envoyproxy.envoy.config.endpoint.v3.LocalityLbEndpoints;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.watchdog.WatchedThread;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * What clients accept: one wrong endpoint, and gRPC's refuse all of its service.
 *
 * <p>Planted bugs: host names told; an address told twice; suspected nodes healthy; a cluster that stays; the same weight
 * for each zone; zones of any length; a port of {@code +7000}; more parts than the limit; a thread that does not come round.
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
                .content(ResourceType.CLUSTERS, service, CLIENT)
                .equals(Resources.ABSENT);
    }

    @Test
    void aService_isACapability_orAllNodes_orTheLeader() {
        namespace.join(1).join(2).lead(2);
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
    void theLeader_moves() {
        namespace.join(1).join(2).lead(1);
        assertThat(addresses("leader")).containsExactly("10.0.0.1:5000");
        namespace.lead(2);
        assertThat(addresses("leader")).containsExactly("10.0.0.2:5000");
        namespace.leave(2);
        assertThat(hasCluster("leader")).as("nobody leads").isFalse();
    }

    @Test
    void nodesByHostName_areLeftOut_andTold() {
        namespace
                .join(1)
                .join(2, "node-2.example", NodeStatus.ACTIVE, Map.of())
                .join(3, "fe80::1%eth0", NodeStatus.ACTIVE, Map.of())
                .join(4, "fd00::4", NodeStatus.ACTIVE, Map.of());
        Resources resources = namespace.resources();
        assertThat(SentResources.addresses(endpoints(resources, "raft", CLIENT)))
                .containsExactly("10.0.0.1:5000", "fd00::4:5000");
        assertThat(resources.leftOut().keySet()).containsExactly(NodeId.of(2), NodeId.of(3));
    }

    @Test
    void anAddress_isThereOnce_andAnActiveNodeHasIt() {
        namespace
                .join(1, "10.0.0.9", NodeStatus.SUSPECTED, Map.of())
                .join(2, "10.0.0.9", NodeStatus.ACTIVE, Map.of())
                .join(3, "10.0.0.9", NodeStatus.ACTIVE, Map.of());
        Resources resources = namespace.resources();
        assertThat(SentResources.addresses(endpoints(resources, "raft", CLIENT)))
                .as("healthy")
                .containsExactly("10.0.0.9:5000");
        assertThat(resources.leftOut())
                .containsExactly(
                        Map.entry(NodeId.of(1), "has the address of node 2"),
                        Map.entry(NodeId.of(3), "has the address of node 2"));
    }

    @Test
    void suspectedNodes_drain_whileAnotherIsHealthy() {
        namespace.join(1).join(2).become(2, NodeStatus.SUSPECTED);
        assertThat(addresses("raft")).containsExactly("-10.0.0.2:5000", "10.0.0.1:5000");
        namespace.become(1, NodeStatus.SUSPECTED);
        assertThat(addresses("raft")).as("better than nobody").containsExactly("10.0.0.1:5000", "10.0.0.2:5000");
    }

    @Test
    void thePort_isTheNodes_orThatOfItsMetadata() {
        namespace
                .join(1, "10.0.0.1", NodeStatus.ACTIVE, Map.of("port.raft", "7000", "port.all", "7001"))
                .join(2, "10.0.0.2", NodeStatus.ACTIVE, Map.of("port.raft", "65536"))
                .join(3, "10.0.0.3", NodeStatus.ACTIVE, Map.of("port.raft", "http"))
                .join(4, "10.0.0.4", NodeStatus.ACTIVE, Map.of("port.raft", "+7000"))
                .join(5, "10.0.0.5", NodeStatus.ACTIVE, Map.of("port.raft", "\u0667000"));
        Resources resources = namespace.resources();
        assertThat(SentResources.addresses(endpoints(resources, "raft", CLIENT)))
                .containsExactly("10.0.0.1:7000");
        assertThat(resources.leftOut().keySet())
                .containsExactly(NodeId.of(2), NodeId.of(3), NodeId.of(4), NodeId.of(5));
        assertThat(addresses("capability/raft")).containsExactly("10.0.0.1:7000");
        assertThat(addresses("all")).hasSize(5).startsWith("10.0.0.1:7001", "10.0.0.2:5000", "10.0.0.3:5000");
    }

    @Test
    void everyZone_hasALocality_aWeightAndTheFirstPriority_andNodesOfAllZonesGetAsManyCalls() {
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
                .allMatch(one -> one.getLoadBalancingWeight().getValue() == 1);
        assertThat(zones)
                .extracting(LocalityLbEndpoints::getLocality)
                .extracting(Locality::getZone)
                .containsExactly("", "b", "c");
        assertThat(zones)
                .extracting(LocalityLbEndpoints::getLoadBalancingWeight)
                .extracting(UInt32Value::getValue)
                .containsExactly(1, 2, 1);
    }

    /** No quota counts it, and each service of the node has it. */
    @Test
    void aZoneThatIsTooLong_isNone() {
        String longest = "z".repeat(Endpoints.LONGEST_ZONE);
        namespace
                .join(1, "10.0.0.1", NodeStatus.ACTIVE, Map.of("zone", longest))
                .join(2, "10.0.0.2", NodeStatus.ACTIVE, Map.of("zone", longest + "z"));
        assertThat(endpoints(namespace.resources(), "raft", CLIENT).getEndpointsList())
                .extracting(zone -> zone.getLocality().getZone())
                .containsExactly("", longest);
    }

    /** Clients that work would go on calling the last node. */
    @Test
    void aCluster_isDeleted_whenNobodyIsLeftWhomClientsCanBeToldOf() {
        assertThat(hasCluster("raft")).isFalse();
        namespace.join(1, "node-1.example", NodeStatus.ACTIVE, Map.of());
        assertThat(hasCluster("raft")).isFalse();
        namespace.join(2);
        assertThat(hasCluster("raft")).isTrue();
        namespace.become(2, NodeStatus.FAILED);
        assertThat(hasCluster("raft")).isFalse();
    }

    /** Whichever way it came to it. */
    @Test
    void theSameNodes_haveTheSameVersion_onEveryGateway() {
        String one = namespace.join(1).join(2).resources().content(ResourceType.ENDPOINTS, "raft", CLIENT);
        TestNamespace other = new TestNamespace().join(2).join(3).join(1).leave(3);
        assertThat(other.state().revision()).isNotEqualTo(namespace.state().revision());
        assertThat(other.resources().content(ResourceType.ENDPOINTS, "raft", CLIENT))
                .isEqualTo(one)
                .hasSize(16);
        assertThat(other.become(1, NodeStatus.SUSPECTED).resources().content(ResourceType.ENDPOINTS, "raft", CLIENT))
                .isNotEqualTo(one);
    }

    @Test
    void aLargeService_isSpreadOverItsClients_inPartsThatAreSmallEnough() {
        for (int id = 1; id <= 250; id++) {
            namespace.join(id);
        }
        int most = 4_000;
        Resources resources = namespace.resources(most);
        Set<String> told = new HashSet<>();
        List<Integer> clientsOfEach = new ArrayList<>();
        for (int client = 0; client < 100; client++) {
            assertThat(resources.get(ResourceType.ENDPOINTS, "raft", client).size())
                    .isLessThanOrEqualTo(most);
            List<String> part = SentResources.addresses(endpoints(resources, "raft", client));
            assertThat(part).isEqualTo(SentResources.addresses(endpoints(resources, "raft", client)));
            told.addAll(part);
            clientsOfEach.add(part.size());
        }
        assertThat(told).as("every node has clients").hasSize(250);
        assertThat(clientsOfEach).as("in as few parts as possible").allMatch(size -> size > 30);
    }

    /** So a namespace that grows past the limit moves half of its connections, not all. */
    @Test
    void whenTheNumberOfPartsDoubles_eachClientKeepsAPartOfItsNodes() {
        for (int id = 1; id <= 250; id++) {
            namespace.join(id);
        }
        Resources fewer = namespace.resources(7_000);
        Resources more = namespace.resources(3_000);
        for (int client = 0; client < 20; client++) {
            List<String> before = SentResources.addresses(endpoints(fewer, "raft", client));
            List<String> after = SentResources.addresses(endpoints(more, "raft", client));
            assertThat(before).containsAll(after).hasSizeGreaterThan(after.size());
        }
    }

    /** Whoever registers the nodes chooses their ids, and may choose such as all fall into one part. */
    @Test
    void theNumberOfParts_hasALimit_alsoWhereMorePartsDoNotHelp() {
        int tooSmallForOneNode = 1;
        Endpoints endpoints =
                Endpoints.of("raft", namespace.join(1).state().liveNodes().toList());
        assertThat(EncodedEndpoints.of("raft", endpoints, tooSmallForOneNode).parts())
                .isEqualTo(EncodedEndpoints.MOST_PARTS);
    }

    /** The watchdog ends a process whose shared thread does not come round. */
    @Test
    void aThread_comesRoundWithEachServiceThatItEncodes() {
        Resources resources = namespace.join(1).resources();
        WatchedThread thread = new WatchedThread();
        Runnable asking = () -> resources.content(ResourceType.ENDPOINTS, "raft", CLIENT);
        assertThat(thread.comesRoundDuring(asking)).isTrue();
        assertThat(thread.comesRoundDuring(asking)).as("nothing to encode").isFalse();
    }
}
