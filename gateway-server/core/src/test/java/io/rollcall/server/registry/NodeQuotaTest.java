package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusalStatus;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * Tests a namespace's quotas on live nodes, distinct node ids and metadata size. The registration command itself checks
 * these quotas, so concurrent registrations cannot exceed them.
 */
class NodeQuotaTest {
    private static final NodeQuotas TWO_NODES = new NodeQuotas(2, 3, 100);
    // This value is 40 bytes in UTF-8. Together with its metadata key and the node's host, it uses 50 bytes of the
    // metadata quota.
    private static final String VALUE = "€".repeat(13) + "!";

    private final SynchronousNamespace alpha = new SynchronousNamespace();

    private RegisterNode.Registration register(int node, long incarnation) {
        return register(node, incarnation, Map.of());
    }

    private RegisterNode.Registration register(int node, long incarnation, Map<String, String> metadata) {
        return register(node, incarnation, metadata, TWO_NODES);
    }

    private RegisterNode.Registration register(
            int node, long incarnation, Map<String, String> metadata, NodeQuotas quotas) {
        NodeDetails details = new NodeDetails("10.0.0." + node, 5000, List.of(), metadata);
        return alpha.decide(new RegisterNode(
                NodeId.of(node),
                details,
                new RegisterNode.Intent(incarnation, 0, NodeRole.MEMBER, false, false),
                new RegisterNode.Settings(quotas, BootstrapPolicy.ONCE, TestSettings.TIMING),
                SynchronousNamespace.NOW));
    }

    @Test
    void aNodeBeyondTheQuota_isRefused_andChangesNothing() {
        register(1, 11);
        register(2, 22);
        NamespaceState before = alpha.state();
        assertThatThrownBy(() -> register(3, 33))
                .isInstanceOfSatisfying(RefusedException.class, refused -> {
                    assertThat(refused.refusal()).isEqualTo(Refusal.TOO_MANY_NODES);
                    assertThat(RefusalStatus.of(refused).getTrailers()).isNotNull();
                })
                .hasMessageContaining("this namespace has reached its quota of live nodes (live: 2, quota: 2)");
        assertThat(alpha.state()).isEqualTo(before);
    }

    @Test
    void aLiveNode_mayAlwaysRegisterAgain() {
        register(1, 11);
        register(2, 22);
        assertThat(register(1, 11).isNew()).isFalse();
        assertThat(register(2, 23).isNew()).isTrue();
    }

    @Test
    void aNodeThatFailedOrLeft_freesQuota() {
        register(1, 11);
        register(2, 22);
        alpha.expire(1);
        assertThat(register(3, 33).isNew()).isTrue();
        assertThatThrownBy(() -> register(1, 12))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("quota of live nodes");
        alpha.remove(2, 22);
        assertThat(register(1, 12).isNew()).isTrue();
    }

    private void assertQuotaExceeded(Refusal reason, String message, ThrowingCallable register) {
        NamespaceState before = alpha.state();
        assertThatThrownBy(register)
                .isInstanceOfSatisfying(RefusedException.class, refused -> {
                    assertThat(refused.refusal()).isEqualTo(reason);
                    assertThat(refused.retryDelay().orElseThrow()).isPositive();
                })
                .hasMessageContaining(message);
        assertThat(alpha.state()).isEqualTo(before);
    }

    /**
     * Verifies the quota on distinct node ids. This quota is needed to bound memory use: for every node id, the
     * registry permanently remembers the last session that ended, so that the session cannot be revived (T2).
     */
    @Test
    void aNewNodeIdBeyondTheQuota_isRefused_butAPreviouslyUsedIdIsAccepted() {
        for (int node = 1; node <= 3; node++) {
            register(node, node);
            alpha.remove(node, node);
        }
        assertQuotaExceeded(Refusal.TOO_MANY_NODE_IDS, "has already used 3 distinct node ids", () -> register(4, 4));
        assertThat(register(3, 33).isNew()).isTrue();
    }

    @Test
    void metadata_isCountedInBytes_acrossTheNamespace() {
        register(1, 11, Map.of("k1", VALUE));
        assertQuotaExceeded(
                Refusal.TOO_MUCH_METADATA,
                "metadata: the namespace's metadata, capabilities and addresses would total 101 bytes,"
                        + " which exceeds quota-metadata (100 bytes)",
                () -> register(2, 22, Map.of("k22", VALUE)));
        register(2, 22, Map.of("k2", VALUE));
        assertThat(alpha.state().detailBytes()).isEqualTo(100);
    }

    @Test
    void metadataThatDoesNotGrow_isAccepted_evenAfterTheQuotaWasLowered() {
        register(1, 11, Map.of("k1", VALUE + VALUE), Registrations.UNBOUNDED);
        register(2, 22, Map.of("k2", VALUE + VALUE), Registrations.UNBOUNDED);
        assertThat(alpha.state().detailBytes()).isEqualTo(180);
        assertThat(register(1, 11, Map.of("k3", VALUE + VALUE)).isNew())
                .as("metadata of the same size")
                .isFalse();
        assertThat(register(1, 11, Map.of("k1", VALUE)).isNew()).isFalse();
        assertThat(alpha.state().detailBytes()).isEqualTo(140);
    }

    @Test
    void updatedMetadata_isCountedOnce() {
        register(1, 11, Map.of("k1", VALUE));
        register(1, 11, Map.of("k1", VALUE + VALUE));
        assertThat(alpha.state().detailBytes()).isEqualTo(90);
    }

    @Test
    void removingANode_freesItsMetadataQuota() {
        register(1, 11, Map.of("k1", VALUE + VALUE));
        alpha.remove(1, 11);
        assertThat(alpha.state().detailBytes()).isZero();
    }
}
