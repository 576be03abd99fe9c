package io.rollcall.mesh;

import static io.rollcall.mesh.ResourceType.CLUSTERS;
import static io.rollcall.mesh.ResourceType.ENDPOINTS;
import static io.rollcall.mesh.ResourceType.LISTENERS;
import static io.rollcall.mesh.ResourceType.ROUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.rollcall.mesh.AdsSession.Response;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * The protocol of a stream, as clients speak it, without one.
 *
 * <p>Planted bugs: an empty list that means all endpoints; endpoints that are sent again with each revision; clusters that
 * are never deleted.
 */
class AdsSessionTest {
    private final TestNamespace namespace = new TestNamespace().join(1).join(2);
    private final AdsSession session = new AdsSession(1);
    private Resources resources = namespace.resources();

    /** All responses that are due, as a client reads them. */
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
        return all.get(0);
    }

    private Map<String, Object> contents() {
        return SentResources.contents(response());
    }

    private void changed() {
        resources = namespace.resources();
    }

    @Test
    void eachName_isAnsweredAtOnce_alsoOneThatNobodyHas() {
        session.subscribe(LISTENERS, List.of("raft", "nobody"));
        assertThat(contents()).containsOnlyKeys("raft", "nobody");
        session.subscribe(ROUTES, List.of("raft", "nobody"));
        assertThat(contents()).containsOnlyKeys("raft", "nobody");
        session.subscribe(CLUSTERS, List.of("raft", "nobody"));
        assertThat(contents()).as("absent: there is none").containsOnlyKeys("raft");
        session.subscribe(ENDPOINTS, List.of("raft", "nobody"));
        assertThat(contents())
                .containsEntry("raft", List.of("10.0.0.1:5000", "10.0.0.2:5000"))
                .containsEntry("nobody", List.of());
        assertThat(responses()).isEmpty();
    }

    @Test
    void anAnswerWithoutAnyCluster_isSentToo() {
        session.subscribe(CLUSTERS, List.of("nobody"));
        assertThat(response().getResourcesList()).isEmpty();
    }

    @Test
    void aChange_isSentOnce_toWhomItConcerns() {
        session.subscribe(ENDPOINTS, List.of("raft", "gossip"));
        session.subscribe(CLUSTERS, List.of("raft", "gossip"));
        assertThat(responses()).hasSize(2);
        namespace.join(3, new NodeDetails("10.0.0.3", 5000, List.of("other"), Map.of()), NodeStatus.ACTIVE);
        changed();
        assertThat(responses()).isEmpty();
        namespace.leave(2);
        changed();
        assertThat(contents()).isEqualTo(Map.of("raft", List.of("10.0.0.1:5000")));
        assertThat(responses()).isEmpty();
    }

    /** "Make before break": no client has a cluster without endpoints, or endpoints of a cluster that it has not. */
    @Test
    void aNewService_isToldFromItsClusterOn_andADeletedOneByItsAbsence() {
        session.subscribe(ENDPOINTS, List.of("gossip"));
        session.subscribe(CLUSTERS, List.of("raft", "gossip"));
        assertThat(responses()).hasSize(2);
        namespace.join(3, new NodeDetails("10.0.0.3", 5000, List.of("gossip"), Map.of()), NodeStatus.ACTIVE);
        changed();
        assertThat(responses())
                .extracting(SentResources::contents)
                .containsExactly(
                        Map.of("gossip", "cluster", "raft", "cluster"), Map.of("gossip", List.of("10.0.0.3:5000")));
        namespace.leave(3);
        changed();
        assertThat(responses())
                .extracting(SentResources::contents)
                .containsExactly(Map.of("raft", "cluster"), Map.of("gossip", List.of()));
    }

    /** A client would reject it again at once, and so on. */
    @Test
    void afterANack_nothingIsSent_untilTheContentChanges() {
        session.subscribe(ENDPOINTS, List.of("raft"));
        String nonce = response().getNonce();
        assertThat(session.takeAnswer(ENDPOINTS)).isTrue();
        session.subscribe(ENDPOINTS, List.of("raft"));
        assertThat(responses()).isEmpty();
        namespace.lead(1);
        changed();
        assertThat(responses()).as("another revision, the same endpoints").isEmpty();
        namespace.join(3);
        changed();
        DiscoveryResponse next = response();
        assertThat(next.getNonce()).isNotEqualTo(nonce);
        assertThat(SentResources.contents(next).get("raft")).asList().hasSize(3);
    }

    @Test
    void eachResponse_isAnsweredOnce() {
        assertThat(session.takeAnswer(ENDPOINTS)).as("nothing was sent").isFalse();
        session.subscribe(ENDPOINTS, List.of("raft"));
        assertThat(responses()).hasSize(1);
        assertThat(session.takeAnswer(CLUSTERS)).isFalse();
        assertThat(session.takeAnswer(ENDPOINTS)).isTrue();
        assertThat(session.takeAnswer(ENDPOINTS)).isFalse();
    }

    @Test
    void anEmptyList_meansNothing_neverEverything() {
        session.subscribe(ENDPOINTS, List.of("raft"));
        assertThat(contents()).containsOnlyKeys("raft");
        session.subscribe(ENDPOINTS, List.of());
        namespace.join(3);
        changed();
        assertThat(responses()).isEmpty();
        for (ResourceType type : List.of(ENDPOINTS, LISTENERS, ROUTES)) {
            AdsSession other = new AdsSession(2);
            other.subscribe(type, List.of());
            assertThat(SentResources.read(other.next(resources).orElseThrow()).getResourcesList())
                    .as("of %s", type)
                    .isEmpty();
        }
    }

    /** Envoy's way, and for clusters alone: it has static listeners, and asks for endpoints by the clusters' names. */
    @Test
    void clustersWithoutName_areAllThatHaveNodes_untilSomeAreNamed() {
        session.subscribe(CLUSTERS, List.of());
        assertThat(contents()).containsOnlyKeys("all", "raft");
        namespace.lead(1);
        changed();
        assertThat(contents()).containsOnlyKeys("all", "leader", "raft");
        session.subscribe(CLUSTERS, List.of());
        assertThat(responses()).as("an ACK").isEmpty();
        session.subscribe(CLUSTERS, List.of("raft"));
        assertThat(responses()).as("it has it").isEmpty();
        session.subscribe(CLUSTERS, List.of());
        namespace.leave(1).leave(2);
        changed();
        assertThat(responses()).as("none is wanted now").isEmpty();
        session.subscribe(CLUSTERS, List.of("*"));
        namespace.join(3);
        changed();
        assertThat(contents()).containsOnlyKeys("all", "raft");
    }

    @Test
    void aNameThatIsAskedForAgain_isSentAgain() {
        for (ResourceType type : ResourceType.values()) {
            session.subscribe(type, List.of("raft", "all"));
            assertThat(contents()).containsOnlyKeys("raft", "all");
            session.subscribe(type, List.of("all"));
            assertThat(responses()).isEmpty();
            session.subscribe(type, List.of("raft", "all"));
            assertThat(contents()).containsKey("raft");
        }
    }

    /** On this gateway or another: the version is the same, but the client is sent everything again. */
    @Test
    void whoComesBack_withWhateverNonce_getsAWholeAnswer() {
        session.subscribe(ENDPOINTS, List.of("raft"));
        DiscoveryResponse before = response();
        AdsSession again = new AdsSession(1);
        assertThat(again.takeAnswer(ENDPOINTS)).isFalse();
        again.subscribe(ENDPOINTS, List.of("raft"));
        DiscoveryResponse after =
                SentResources.read(again.next(namespace.resources()).orElseThrow());
        assertThat(after.getVersionInfo()).isEqualTo(before.getVersionInfo()).isNotEmpty();
        assertThat(after.getResourcesList()).isEqualTo(before.getResourcesList());
    }

    @Test
    void itsMemory_growsWithTheNames_andWithWhatWasSent() {
        session.subscribe(ENDPOINTS, List.of("raft", "all"));
        long subscribed = session.heldBytes();
        assertThat(subscribed).isEqualTo(2L * AdsRequest.NAME_BYTES);
        assertThat(responses()).hasSize(1);
        assertThat(session.heldBytes()).isEqualTo(2 * subscribed);
    }

    @Test
    void clustersWithoutName_areRefused_whereThereAreTooMany() {
        for (int id = 1; id <= AdsRequest.MOST_NAMES; id++) {
            namespace.join(id, new NodeDetails("10.0.0." + id, 5000, List.of("of-" + id), Map.of()), NodeStatus.ACTIVE);
        }
        changed();
        session.subscribe(CLUSTERS, List.of());
        assertThatThrownBy(() -> session.next(resources))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("asks for all 101 clusters");
    }
}
