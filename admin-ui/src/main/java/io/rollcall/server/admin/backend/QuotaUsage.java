package io.rollcall.server.admin.backend;

import com.google.common.collect.Lists;
import io.rollcall.server.access.admission.OpenCalls;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.admin.view.QuotaReport;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.tenant.enroll.IdentityCollector;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Reports the quotas of each namespace and their current usage. For rate quotas, only the limit is reported.
 *
 * @param connections returns the number of open connections of a namespace
 * @param watchers returns the number of watchers of a namespace
 * @param calls returns how many calls are open in a namespace and how much memory they use
 */
public record QuotaUsage(
        NamespaceQuotas quotas,
        IdentityCollector identities,

        ToIntFunction<NamespaceName> connections,
        ToIntFunction<NamespaceName> watchers,
        Function<NamespaceName, OpenCalls.Usage> calls) {

    public List<QuotaReport> of(NamespaceName namespace, NamespaceState state) {
        OpenCalls.Usage use = calls.apply(namespace);
        Quotas limits = quotas.of(namespace);
        Rows rows = new Rows(quotas.effective(namespace));
        List<QuotaReport> reports = Lists.newArrayList(
                rows.count("live nodes", Setting.QUOTA_NODES, state.liveCount()),
                rows.count(
                        "previously used node IDs",
                        Setting.QUOTA_NODE_IDS,
                        state.endedSessions().byNode().size()),
                rows.bytes("metadata", Setting.QUOTA_METADATA, state.detailBytes()),
                rows.count("connections", Setting.QUOTA_CONNECTIONS, connections.applyAsInt(namespace)),
                derived("watches", watchers.applyAsInt(namespace), limits.watchers(), false),
                derived("open calls", use.calls(), limits.calls(), false),
                derived("call memory", use.heldBytes(), limits.callMemory(), true),
                derived("buffered responses", use.bufferedBytes(), limits.bufferedBytes(), true),
                rows.rate("writes per second", Setting.QUOTA_WRITE_RATE),
                rows.rate("writes per second per node", Setting.QUOTA_NODE_WRITE_RATE),
                rows.rate("reads per second", Setting.QUOTA_READ_RATE));
        identities
                .usage(namespace.value())
                .ifPresent(usage -> reports.add(
                        1,
                        new QuotaReport(
                                "enrolled identities",
                                "quota-nodes + 1000",
                                OptionalLong.of(usage.used()),
                                usage.limit(),
                                false)));
        return reports;
    }

    private static QuotaReport derived(String label, long used, long limit, boolean isBytes) {
        return new QuotaReport(label, Setting.QUOTA_CONNECTIONS.name(), OptionalLong.of(used), limit, isBytes);
    }

    /** Builds the table rows for one namespace. */
    private record Rows(Settings effective) {

        QuotaReport count(String label, Setting<Integer> setting, long used) {
            return row(label, setting, OptionalLong.of(used), false);
        }

        QuotaReport bytes(String label, Setting<Long> setting, long used) {
            return row(label, setting, OptionalLong.of(used), true);
        }

        QuotaReport rate(String label, Setting<Integer> setting) {
            return row(label, setting, OptionalLong.empty(), false);
        }

        private QuotaReport row(String label, Setting<? extends Number> setting, OptionalLong used, boolean isBytes) {
            return new QuotaReport(
                    label, setting.name(), used, effective.get(setting).longValue(), isBytes);
        }
    }
}
