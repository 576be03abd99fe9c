package io.rollcall.server.base.config;

import com.google.common.collect.Maps;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.Map;
import java.util.Set;

/** Quotas for tests in which the gateway's budget must never be the limit. */
public final class TestQuotas {
    private TestQuotas() {}

    public static GatewayBudget unlimitedBudget() {
        return new GatewayBudget(1L << 50, Integer.MAX_VALUE);
    }

    public static NamespaceQuotas of(Map<NamespaceName, Settings> settings) {
        return new NamespaceQuotas(settings, unlimitedBudget());
    }

    public static NamespaceQuotas withConnections(Set<NamespaceName> namespaces, int limit) {
        return of(Maps.toMap(namespaces, name -> TestSettings.DEFAULTS.with(Setting.QUOTA_CONNECTIONS, limit)));
    }
}
