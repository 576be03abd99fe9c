package io.rollcall.server.tenant.enroll;

import static io.rollcall.server.tenant.enroll.SignedRequests.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Striped;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrolledIdentity.Pod;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.identity.Identities;
import io.rollcall.server.tenant.identity.RenewalLog;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.jointoken.JoinTokens;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.Issuance;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class IdentityLimitTest {
    private static final Authority CA = Authority.of(1, "", "", "", NOW);
    private static final ManagedNamespace ALPHA = new ManagedNamespace(
            "alpha", "id", NamespaceSettings.NONE, new Issuance("admin", NOW, List.of(CA), NOW, null, null, null));

    private static final class MemoryStore implements RecordStore {
        private final Map<String, String> records = new HashMap<>();

        @Override
        public Map<String, String> all(Kind kind, Listener listener) {
            return Map.of();
        }

        @Override
        public @Nullable String get(Kind kind, String key) {
            return records.get(kind + key);
        }

        @Override
        public boolean commit(List<Change> changes) {
            changes.forEach(change -> records.put(change.kind() + change.key(), change.replacement()));
            return true;
        }
    }

    private final GatewayBudget budget = new GatewayBudget(32 << 20, 1);
    private final Clock clock = Clock.systemUTC();
    private final RecordStore store = new MemoryStore();
    private final JoinTokens tokens = new JoinTokens(store, budget, _ -> {}, new SecureRandom(), clock);
    private final Identities identities = new Identities(store, tokens, budget, _ -> {}, _ -> {}, clock);
    private final Quotas quotas = Quotas.from(TestSettings.DEFAULTS.with(Setting.QUOTA_NODES, 2));
    private final EnrollmentLimits limits = new EnrollmentLimits(_ -> quotas, new Tenants(), () -> 0);
    private final EnrollmentState state = new EnrollmentState(
            null, tokens, identities, new RenewalLog(identities, Instant.MIN), new DamagedRecords(store));
    private final IdentityCollector collector = new IdentityCollector(state, limits, null, clock, () -> 0);

    IdentityLimitTest() throws IOException {}

    private void enroll(int count) throws Exception {
        for (int id = 1; id <= count; id++) {
            collector.makeSpace(ALPHA);
            identities.put(
                    null,
                    new EnrolledIdentity(
                            ALPHA.ref(),
                            IdentityName.node(id),
                            "key",
                            null,
                            null,
                            null,
                            null,
                            false,
                            null,
                            NOW,
                            NOW,
                            1,
                            "",
                            null));
        }
    }

    @Test
    void i4_aNamespace_hasAtMostAThousandMoreIdentitiesThanItsQuotaOfNodes() throws Exception {
        JoinTokenRecord token = tokens.create(
                        new Administrator("admin", List.of()), ALPHA.ref(), JoinTokenOptions.DEFAULT)
                .stored();
        enroll(1_002);

        // A refused enrollment reaches neither the audit log nor the Kubernetes keys.
        var enrollment = new TokenEnrollment(tokens, identities, collector, limits, null, clock, Striped.lock(1));
        var proof = new EnrollmentRequest.JoinProof(null, null, false, null);
        assertThatThrownBy(() -> enrollment.enroll(ALPHA, token, proof, new Attempt("")))
                .hasMessageContaining("its limit of 1002");
        assertThatThrownBy(() -> new PodEnrollment(null, null, identities, collector, limits, null, clock)
                        .enroll(ALPHA, IdentityName.node(0), new Pod("web-0", "a", NOW), new Attempt("")))
                .hasMessageContaining("its limit of 1002");
        collector.makeSpace(new ManagedNamespace(
                "beta", "id", NamespaceSettings.NONE, new Issuance("admin", NOW, List.of(CA), NOW, null, null, null)));
    }

    @Test
    void i4_anEnrollment_isRefused_whileTheMemoryBudgetIsExhausted() throws Exception {
        NamespaceBudget greedy = budget.of(new NamespaceName("greedy"));
        assertThat(greedy.tryOpen(5 << 20)).isTrue();
        assertThatThrownBy(() -> enroll(1_000)).hasMessageContaining("its share of the gateway's memory");

        greedy.release(5 << 20);
        collector.makeSpace(ALPHA);
    }

    @Test
    void i4_joinTokens_areCharged_butRevocationsNeedNoRoom() throws Exception {
        Administrator admin = new Administrator("admin", List.of());
        enroll(1);
        budget.of("greedy").addRecords(32 << 20);
        for (int included = 0; included < 12; included++) {
            tokens.create(admin, ALPHA.ref(), JoinTokenOptions.DEFAULT);
        }

        assertThatThrownBy(() -> tokens.create(admin, ALPHA.ref(), JoinTokenOptions.DEFAULT))
                .hasMessageContaining("memory budget");
        long claimed = budget.memory().claimed();
        tokens.revoke(admin, ALPHA.ref(), tokens.all(ALPHA.ref()).getFirst().id(), "leaked");
        identities.revoke(
                admin, identities.find(ALPHA.ref(), IdentityName.node(1)).orElseThrow(), "stolen");
        assertThat(budget.memory().claimed()).isEqualTo(claimed);
    }
}
