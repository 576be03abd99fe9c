package io.rollcall.server.base.config;

import com.google.common.collect.Maps;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.limits.Quotas;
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
        return of(Maps.toMap(namespaces, _ -> TestSettings.DEFAULTS.with(Setting.QUOTA_CONNECTIONS, limit)));
    }

    /** Replaces the derived limits on calls, so that a test can reach them with a few calls. */
    public static Quotas withCallLimits(Settings settings, int calls, long callMemory, long bufferedBytes) {
        Quotas base = Quotas.from(settings);
        return new Quotas(
                base.registry(),
                base.connections(),
                base.watchers(),
                calls,
                callMemory,
                bufferedBytes,
                base.writeRate(),
                base.nodeWriteRate(),
                base.readRate());
    }

    /** Returns the settings of each namespace in the configuration file, including the inherited ones. */
    public static Map<NamespaceName, Settings> settingsIn(GatewayConfig config) {
        return Maps.transformValues(config.ownSettings(), own -> own.over(config.namespaceDefaults()));
    }
}
