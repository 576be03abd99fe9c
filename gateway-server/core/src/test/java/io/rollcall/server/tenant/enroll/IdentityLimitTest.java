package io.rollcall.server.tenant.enroll;

import static io.rollcall.server.tenant.enroll.SignedRequests.NOW;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.state.Administrator;
import io.rollcall.server.tenant.state.Authority;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.EnrolledIdentity.Pod;
import io.rollcall.server.tenant.state.EnrollmentState;
import io.rollcall.server.tenant.state.Identities;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.JoinTokenOptions;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.JoinTokens;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.RenewalLog;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class IdentityLimitTest {
    private static final Authority CA = new Authority(1, "", "", "", NOW, null);
    private static final ManagedNamespace ALPHA =
            new ManagedNamespace("alpha", "id", "admin", NOW, IssuanceRules.DEFAULT, List.of(CA), NOW);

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

    @Test
    void i4_aNamespace_hasAtMostAThousandMoreIdentitiesThanItsQuotaOfNodes() throws Exception {
        Clock clock = Clock.systemUTC();
        RecordStore store = new MemoryStore();
        JoinTokens tokens = new JoinTokens(store, name -> {}, new SecureRandom(), clock);
        Identities identities = new Identities(store, tokens, name -> {}, name -> {}, clock);
        Quotas quotas = Quotas.from(TestSettings.DEFAULTS.with(Setting.QUOTA_NODES, 2));
        EnrollmentLimits limits = new EnrollmentLimits(name -> quotas, () -> 0);
        EnrollmentState state = new EnrollmentState(
                null, tokens, identities, new RenewalLog(identities, Instant.MIN), new DamagedRecords(store));
        IdentityCollector collector = new IdentityCollector(state, limits, null, clock, () -> 0);
        JoinTokenRecord token = tokens.create(
                        new Administrator("admin", List.of()), ALPHA.ref(), JoinTokenOptions.DEFAULT)
                .stored();
        for (int id = 1; id <= 1_002; id++) {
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

        // A refused enrollment reaches neither the audit log nor the Kubernetes keys.
        assertThatThrownBy(() -> new TokenEnrollment(tokens, identities, collector, limits, null, clock)
                        .enroll(ALPHA, token, null, new Attempt("")))
                .hasMessageContaining("its limit of 1002");
        assertThatThrownBy(() -> new PodEnrollment(null, identities, collector, limits, null, clock)
                        .enroll(ALPHA, IdentityName.node(0), new Pod("web-0", "a", NOW), new Attempt("")))
                .hasMessageContaining("its limit of 1002");
        collector.makeSpace(new ManagedNamespace("beta", "id", "admin", NOW, IssuanceRules.DEFAULT, List.of(CA), NOW));
    }
}
