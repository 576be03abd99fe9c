package io.rollcall.server.api.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.registry.LeaseVerdict.Kind;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.Registrations;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the filters, paging and "unchanged" replies of GetNodes. There are ten nodes: those with even ids have the
 * gossip capability, node 4 is suspected, and node 5 has failed.
 */
class GetNodesTest {
    private ServedNamespace alpha;

    @BeforeEach
    void registerTenNodes() throws Exception {
        alpha = new ServedNamespace();
        for (int id = 1; id <= 10; id++) {
            List<String> capabilities = id % 2 == 0 ? List.of("raft", "gossip") : List.of("raft");
            NodeDetails details = new NodeDetails("10.0.0." + id, 5000, capabilities, Map.of());
            alpha.namespace().submit(Registrations.command(id, id, details)).join();
        }
        alpha.applyVerdict(Kind.SUSPECT, 4);
        alpha.applyVerdict(Kind.EXPIRE, 5);
    }

    @AfterEach
    void close() {
        alpha.close();
    }

    @Test
    void withoutFilters_allLiveNodesAreListed_orderedById() {
        assertThat(ids(getNodes(GetNodesRequest.newBuilder()))).containsExactly(1, 2, 3, 4, 6, 7, 8, 9, 10);
    }

    @Test
    void statusAndCapabilityFilters_mustBothMatch() {
        assertThat(ids(getNodes(GetNodesRequest.newBuilder().addStatuses("failed"))))
                .containsExactly(5);
        assertThat(ids(getNodes(
                        GetNodesRequest.newBuilder().addStatuses("suspected").addStatuses("failed"))))
                .containsExactly(4, 5);
        assertThat(ids(getNodes(GetNodesRequest.newBuilder()
                        .addStatuses("active")
                        .addCapabilities("gossip")
                        .addCapabilities("raft")
                        .setRequestingNodeId(2))))
                .containsExactly(6, 8, 10);
    }

    @Test
    void pages_areOrderedByNodeId_andEachCarriesItsRevision() {
        List<Integer> seen = new ArrayList<>();
        GetNodesRequest.Builder next = GetNodesRequest.newBuilder().setPageSize(4);
        int pages = 0;
        for (String token = ""; pages == 0 || !token.isEmpty(); pages++) {
            GetNodesResponse page = getNodes(next.setPageToken(token));
            assertThat(page.getNodesCount()).isLessThanOrEqualTo(4);
            assertThat(page.getRevision()).isEqualTo(alpha.namespace().state().revision());
            seen.addAll(ids(page));
            token = page.getNextPageToken();
        }
        assertThat(pages).isEqualTo(3);
        assertThat(seen).containsExactly(1, 2, 3, 4, 6, 7, 8, 9, 10);
    }

    @Test
    void aFullLastPage_hasNoNextPageToken() {
        GetNodesResponse page = getNodes(GetNodesRequest.newBuilder().setPageSize(9));
        assertThat(page.getNodesCount()).isEqualTo(9);
        assertThat(page.getNextPageToken()).isEmpty();
    }

    @Test
    void thePageToken_keepsTheLastIdAndTheFirstPagesRevision_whileTheListChanges() {
        GetNodesResponse first = getNodes(GetNodesRequest.newBuilder().setPageSize(2));
        alpha.applyVerdict(Kind.EXPIRE, 3);
        GetNodesResponse second =
                getNodes(GetNodesRequest.newBuilder().setPageSize(2).setPageToken(first.getNextPageToken()));
        assertThat(ids(second)).containsExactly(4, 6);
        assertThat(PageToken.decode(second.getNextPageToken())).isEqualTo(new PageToken(6, first.getRevision()));
    }

    @Test
    void aKnownRevision_isReportedUnchanged_onlyForTheSameRegistry() {
        GetNodesResponse all = getNodes(GetNodesRequest.newBuilder());
        GetNodesRequest.Builder again = GetNodesRequest.newBuilder()
                .setKnownRevision(all.getRevision())
                .setKnownRegistryId(all.getRegistryId());
        assertThat(getNodes(again).getUnchanged()).isTrue();
        assertThat(getNodes(again).getNodesCount()).isZero();
        assertThat(getNodes(again.build().toBuilder().setKnownRegistryId("another"))
                        .getUnchanged())
                .isFalse();
        alpha.applyVerdict(Kind.RECOVER, 4);
        assertThat(getNodes(again).getUnchanged()).isFalse();
    }

    /**
     * A registry that was restored from a backup starts a new branch of its history, and reuses revision numbers for
     * different contents. Verifies that the reply is not "unchanged" if the client's revision number is current but
     * belongs to another branch.
     */
    @Test
    void w1_aRevisionFromAnotherBranch_isNeverUnchanged_andRaisesAnAlarm() {
        GetNodesResponse all = getNodes(GetNodesRequest.newBuilder());
        GetNodesRequest.Builder again = GetNodesRequest.newBuilder()
                .setKnownRevision(all.getRevision())
                .setKnownRegistryId(all.getRegistryId())
                .setKnownBranch(all.getBranch());
        assertThat(getNodes(again).getUnchanged()).isTrue();
        assertThat(alpha.alarms.all()).isEmpty();
        assertThat(getNodes(again.setKnownBranch(all.getBranch() + 1)).getUnchanged())
                .isFalse();
        assertThat(alpha.alarms.all()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo(Alarm.Subject.of(Alarm.AlarmType.ROLLED_BACK, ServedNamespace.ALPHA));
            assertThat(alarm.remedy()).contains("only from backups made by 'rollcall-gateway backup FILE'");
        });
    }

    /**
     * Verifies that long node lists are built on the executor, because building them on the event loop would delay all
     * tenants.
     */
    @Test
    void longLists_areBuiltOnTheExecutor_andShortListsInline() {
        for (int id = 11; id <= RegistryService.MAX_INLINE_NODES; id++) {
            Registrations.register(alpha.namespace(), id, id);
        }
        getNodes(GetNodesRequest.newBuilder());
        assertThat(alpha.offloadedLists).hasValue(0);
        Registrations.register(alpha.namespace(), RegistryService.MAX_INLINE_NODES + 1, 1);
        assertThat(ids(getNodes(GetNodesRequest.newBuilder().addCapabilities("gossip"))))
                .containsExactly(2, 4, 6, 8, 10);
        assertThat(alpha.offloadedLists).hasValue(1);
    }

    @Test
    void invalidFilters_areRefusedWithTheFieldName() {
        assertRefused(GetNodesRequest.newBuilder().addStatuses("alive"), "statuses: ");
        assertRefused(GetNodesRequest.newBuilder().setPageSize(-1), "page_size: -1 ");
        assertRefused(GetNodesRequest.newBuilder().setPageSize(10_001), "page_size: 10001 ");
        assertRefused(GetNodesRequest.newBuilder().setPageToken("AAAA"), "page_token: ");
        assertRefused(GetNodesRequest.newBuilder().setPageToken("%"), "page_token: ");
        assertRefused(GetNodesRequest.newBuilder().setRequestingNodeId(-1), "requesting_node_id: -1 ");
    }

    private void assertRefused(GetNodesRequest.Builder request, String prefix) {
        assertThatThrownBy(() -> getNodes(request))
                .isInstanceOf(RefusedException.class)
                .hasMessageStartingWith(prefix);
    }

    private static List<Integer> ids(GetNodesResponse response) {
        return response.getNodesList().stream().map(NodeInfo::getNodeId).toList();
    }

    private GetNodesResponse getNodes(GetNodesRequest.Builder request) {
        return alpha.getNodes(ServedNamespace.OPERATOR, request.build());
    }
}
