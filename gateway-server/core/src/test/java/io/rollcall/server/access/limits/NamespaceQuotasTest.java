package io.rollcall.server.access.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NamespaceQuotasTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");

    /** Managed namespaces are added one at a time, so a start would otherwise take quadratic time. */
    @Test
    void addingANamespace_doesNotRecomputeTheOthers() {
        List<NamespaceName> computed = new ArrayList<>();
        NamespaceQuotas quotas = new NamespaceQuotas(Map.of(ALPHA, TestSettings.DEFAULTS), (name, configured) -> {
            computed.add(name);
            return configured.with(Setting.QUOTA_CONNECTIONS, 7);
        });

        quotas.replace(Map.of(BETA, TestSettings.DEFAULTS));

        assertThat(computed).containsExactly(ALPHA, BETA);
        assertThat(computed).map(quotas::maxConnections).containsOnly(7);
    }
}
