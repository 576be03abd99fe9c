package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleReports.QuotaUse;
import io.rollcall.server.admission.OpenCalls;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.quota.NamespaceQuotas;
import io.rollcall.server.registry.NamespaceState;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * The quotas of each namespace, and how much of them it uses. Of rates nothing is held that could be counted.
 *
 * @param overrides of these quotas
 * @param connections that a namespace has open
 * @param watchers that a namespace has
 * @param calls that a namespace has open, with their memory
 */
public record QuotaUsage(
        NamespaceQuotas quotas,
        StoredQuotaOverrides overrides,
        ToIntFunction<NamespaceName> connections,
        ToIntFunction<NamespaceName> watchers,
        Function<NamespaceName, OpenCalls.Use> calls) {

    List<QuotaUse> of(NamespaceName namespace, NamespaceState state) {
        OpenCalls.Use use = calls.apply(namespace);
        Rows rows = new Rows(namespace, quotas.of(namespace), quotas.configured(namespace));
        return List.of(
                rows.count("live nodes", Setting.QUOTA_NODES, state.liveCount()),
                rows.count(
                        "node ids of ended sessions",
                        Setting.QUOTA_NODE_IDS,
                        state.endedSessions().byNode().size()),
                rows.bytes("metadata", Setting.QUOTA_METADATA, state.detailBytes()),
                rows.count("connections", Setting.QUOTA_CONNECTIONS, connections.applyAsInt(namespace)),
                rows.count("watches", Setting.QUOTA_WATCHERS, watchers.applyAsInt(namespace)),
                rows.count("open calls", Setting.QUOTA_CALLS, use.calls()),
                rows.bytes("memory of calls", Setting.QUOTA_CALL_MEMORY, use.heldBytes()),
                rows.bytes("unread replies", Setting.QUOTA_UNREAD, use.unreadBytes()),
                rows.rate("changes a second", Setting.QUOTA_CHANGES),
                rows.rate("changes a second of one node", Setting.QUOTA_MEMBER_CHANGES),
                rows.rate("reads a second", Setting.QUOTA_READS));
    }

    /** Makes the rows of one namespace. */
    private final class Rows {
        private final NamespaceName namespace;
        private final Settings inForce;
        private final Settings configured;

        Rows(NamespaceName namespace, Settings inForce, Settings configured) {
            this.namespace = namespace;
            this.inForce = inForce;
            this.configured = configured;
        }

        QuotaUse count(String what, Setting<Integer> setting, long used) {
            return row(what, setting, OptionalLong.of(used), false);
        }

        QuotaUse bytes(String what, Setting<Long> setting, long used) {
            return row(what, setting, OptionalLong.of(used), true);
        }

        QuotaUse rate(String what, Setting<Integer> setting) {
            return row(what, setting, OptionalLong.empty(), false);
        }

        private QuotaUse row(String what, Setting<? extends Number> setting, OptionalLong used, boolean isBytes) {
            return new QuotaUse(
                    what,
                    setting.name(),
                    used,
                    inForce.get(setting).longValue(),
                    configured.get(setting).longValue(),
                    isBytes,
                    overrides.find(namespace.value(), setting.name()));
        }
    }
}
