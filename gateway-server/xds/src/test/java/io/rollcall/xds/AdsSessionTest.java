package io.rollcall.xds;

import static io.rollcall.xds.ResourceType.CLUSTERS;
import static io.rollcall.xds.ResourceType.ENDPOINTS;
import static io.rollcall.xds.ResourceType.LISTENERS;
import static io.rollcall.xds.ResourceType.ROUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.xds.AdsSession.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

/** Tests the ADS protocol state machine without a gRPC stream. */
class AdsSessionTest {
    private final TestNamespace namespace = new TestNamespace().join(1).join(2);
    private final AdsSession session = new AdsSession(1);
    private Resources resources = namespace.resources();

    /** Returns all pending responses, parsed as a client would parse them. */
    private List<DiscoveryResponse> responses() {
        List<DiscoveryResponse> all = new ArrayList<>();
        for (Optional<Response> next = session.next(resources); next.isPresent(); next = session.next(resources)) {
            all.add(SentResources.read(next.get()));
        }
        return all;
    }

    private DiscoveryResponse response() {
        List<DiscoveryResponse> all = responses();
        assertThat(all).hasSize(1);
        return all.getFirst();
    }

    private Map<String, Object> contents() {
        return SentResources.contents(response());
    }

    private void refreshResources() {
        resources = namespace.resources();
    }

    @Test
    void everyName_getsAnImmediateResponse_evenWithoutNodes() {
        session.subscribe(LISTENERS, List.of("raft", "nobody"));
        assertThat(contents()).containsOnlyKeys("raft", "nobody");
        session.subscribe(ROUTES, List.of("raft", "nobody"));
        assertThat(contents()).containsOnlyKeys("raft", "nobody");
        session.subscribe(CLUSTERS, List.of("raft", "nobody"));
        assertThat(contents()).as("a service without nodes has no cluster").containsOnlyKeys("raft");
        session.subscribe(ENDPOINTS, List.of("raft", "nobody"));
        assertThat(contents())
                .containsEntry("raft", List.of("10.0.0.1:5000", "10.0.0.2:5000"))
                .containsEntry("nobody", List.of());
        assertThat(responses()).isEmpty();
    }

    @Test
    void anEmptyClusterResponse_isStillSent() {
        session.subscribe(CLUSTERS, List.of("nobody"));
        assertThat(response().getResourcesList()).isEmpty();
    }

    @Test
    void aChange_isSentOnce_andOnlyForAffectedResources() {
        session.subscribe(ENDPOINTS, List.of("raft", "gossip"));
        session.subscribe(CLUSTERS, List.of("raft", "gossip"));
        assertThat(responses()).hasSize(2);
        namespace.join(3, new NodeDetails("10.0.0.3", 5000, List.of("other"), Map.of()), NodeStatus.ACTIVE);
        refreshResources();
        assertThat(responses()).isEmpty();
        namespace.leave(2);
        refreshResources();
        assertThat(contents()).isEqualTo(Map.of("raft", List.of("10.0.0.1:5000")));
        assertThat(responses()).isEmpty();
    }

    /**
     * Verifies that cluster updates precede endpoint updates, as the xDS protocol recommends. A new cluster is sent
     * before its endpoints, and a cluster's deletion is sent before its empty endpoint list.
     */
    @Test
    void clusterUpdates_precedeEndpointUpdates_andOmitDeletedClusters() {
        session.subscribe(ENDPOINTS, List.of("gossip"));
        session.subscribe(CLUSTERS, List.of("raft", "gossip"));
        assertThat(responses()).hasSize(2);
        namespace.join(3, new NodeDetails("10.0.0.3", 5000, List.of("gossip"), Map.of()), NodeStatus.ACTIVE);
        refreshResources();
        assertThat(responses())
                .extracting(SentResources::contents)
                .containsExactly(
                        Map.of("gossip", "cluster", "raft", "cluster"), Map.of("gossip", List.of("10.0.0.3:5000")));
        namespace.leave(3);
        refreshResources();
        assertThat(responses())
                .extracting(SentResources::contents)
                .containsExactly(Map.of("raft", "cluster"), Map.of("gossip", List.of()));
    }

    /**
     * The gateway must not resend a response that the client has rejected (NACKed). The client would reject it again,
     * causing an endless loop.
     */
    @Test
    void afterANack_nothingIsSent_untilTheContentChanges() {
        session.subscribe(ENDPOINTS, List.of("raft"));
        String nonce = response().getNonce();
        assertThat(session.acknowledge(ENDPOINTS)).isTrue();
        session.subscribe(ENDPOINTS, List.of("raft"));
        assertThat(responses()).isEmpty();
        namespace.setLeader(1);
        refreshResources();
        assertThat(responses())
                .as("the revision changed, but the endpoints did not")
                .isEmpty();
        namespace.join(3);
        refreshResources();
        DiscoveryResponse next = response();
        assertThat(next.getNonce()).isNotEqualTo(nonce);
        assertThat(SentResources.contents(next).get("raft"))
                .asInstanceOf(InstanceOfAssertFactories.LIST)
                .hasSize(3);
    }

    @Test
    void eachResponse_isAcknowledgedOnce() {
        assertThat(session.acknowledge(ENDPOINTS))
                .as("no response is outstanding")
                .isFalse();
        session.subscribe(ENDPOINTS, List.of("raft"));
        assertThat(responses()).hasSize(1);
        assertThat(session.acknowledge(CLUSTERS)).isFalse();
        assertThat(session.acknowledge(ENDPOINTS)).isTrue();
        assertThat(session.acknowledge(ENDPOINTS)).isFalse();
    }

    @Test
    void anEmptyNameList_isNotAWildcard_forNonClusterTypes() {
        session.subscribe(ENDPOINTS, List.of("raft"));
        assertThat(contents()).containsOnlyKeys("raft");
        session.subscribe(ENDPOINTS, List.of());
        namespace.join(3);
        refreshResources();
        assertThat(responses()).isEmpty();
        for (ResourceType type : List.of(ENDPOINTS, LISTENERS, ROUTES)) {
            AdsSession other = new AdsSession(2);
            other.subscribe(type, List.of());
            assertThat(SentResources.read(other.next(resources).orElseThrow()).getResourcesList())
                    .as("resources of type %s", type)
                    .isEmpty();
        }
    }

    /**
     * Wildcard subscriptions are supported only for clusters, because Envoy needs no other wildcard when it uses this
     * gateway. Envoy's listeners are configured statically, and Envoy requests endpoints by cluster name.
     */
    @Test
    void aWildcard_matchesAllClustersWithNodes_untilNamesAreGiven() {
        session.subscribe(CLUSTERS, List.of());
        assertThat(contents()).containsOnlyKeys("all", "raft");
        namespace.setLeader(1);
        refreshResources();
        assertThat(contents()).containsOnlyKeys("all", "leader", "raft");
        session.subscribe(CLUSTERS, List.of());
        assertThat(responses()).as("an ACK triggers no response").isEmpty();
        session.subscribe(CLUSTERS, List.of("raft"));
        assertThat(responses()).as("the client already has this cluster").isEmpty();
        session.subscribe(CLUSTERS, List.of());
        namespace.leave(1).leave(2);
        refreshResources();
        assertThat(responses())
                .as("an empty list after explicit names unsubscribes")
                .isEmpty();
        session.subscribe(CLUSTERS, List.of("*"));
        namespace.join(3);
        refreshResources();
        assertThat(contents()).containsOnlyKeys("all", "raft");
    }

    @Test
    void aResubscribedResource_isSentAgain() {
        for (ResourceType type : ResourceType.values()) {
            session.subscribe(type, List.of("raft", "all"));
            assertThat(contents()).containsOnlyKeys("raft", "all");
            session.subscribe(type, List.of("all"));
            assertThat(responses()).isEmpty();
            session.subscribe(type, List.of("raft", "all"));
            assertThat(contents()).containsKey("raft");
        }
    }

    /**
     * A client that reconnects to any gateway receives all resources again, even though the resource versions are
     * unchanged.
     */
    @Test
    void aReconnectingClient_getsAFullResponse_regardlessOfItsNonce() {
        session.subscribe(ENDPOINTS, List.of("raft"));
        DiscoveryResponse before = response();
        AdsSession reconnected = new AdsSession(1);
        assertThat(reconnected.acknowledge(ENDPOINTS)).isFalse();
        reconnected.subscribe(ENDPOINTS, List.of("raft"));
        DiscoveryResponse after =
                SentResources.read(reconnected.next(namespace.resources()).orElseThrow());
        assertThat(after.getVersionInfo()).isEqualTo(before.getVersionInfo()).isNotEmpty();
        assertThat(after.getResourcesList()).isEqualTo(before.getResourcesList());
    }

    @Test
    void retainedBytes_growWithSubscribedAndSentNames() {
        session.subscribe(ENDPOINTS, List.of("raft", "all"));
        long subscribed = session.retainedBytes();
        assertThat(subscribed).isEqualTo(2L * AdsRequest.BYTES_PER_NAME);
        assertThat(responses()).hasSize(1);
        assertThat(session.retainedBytes()).isEqualTo(2 * subscribed);
    }

    @Test
    void aWildcard_isRefused_ifItMatchesTooManyClusters() {
        for (int id = 1; id <= AdsRequest.MAX_NAMES; id++) {
            namespace.join(id, new NodeDetails("10.0.0." + id, 5000, List.of("of-" + id), Map.of()), NodeStatus.ACTIVE);
        }
        refreshResources();
        session.subscribe(CLUSTERS, List.of());
        assertThatThrownBy(() -> session.next(resources))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("the wildcard matches 101 clusters");
    }
}
