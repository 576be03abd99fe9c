package io.rollcall.server.app.check;

import io.rollcall.server.access.trust.KeySetListener;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.access.trust.TrustPolicyReload;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.ReloadListener;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.system.Problems;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;

/** Determines which namespaces a start would serve, and raises the alarms that a start would raise for them. */
final class NamespaceCheck {
    private final TrustPolicies policies;
    private final TrustPolicyLoader loader;
    private final ReloadReports reports;
    private final Clock clock;

    /** @param idle an executor that runs no task */
    NamespaceCheck(TrustPolicies policies, Alarms alarms, ScheduledExecutorService idle, Clock clock) {
        NoAudit noAudit = new NoAudit();
        this.policies = policies;
        this.loader = new TrustPolicyLoader(policies, clock, alarms, noAudit, idle, idle);
        this.reports = new ReloadReports(alarms, noAudit);
        this.clock = clock;
    }

    /**
     * Returns the problems of each namespace in the configuration.
     *
     * @param mayHaveManaged whether the store, which this check does not read, may hold further namespaces
     */
    SortedMap<NamespaceName, List<String>> run(IdentityConfig config, boolean mayHaveManaged) {
        SortedMap<NamespaceName, List<String>> found = new TreeMap<>();
        for (NamespaceConfig namespace : config.namespaces()) {
            Problems problems = new Problems();
            loader.check(config, namespace, problems);
            found.put(namespace.name(), problems.all());
        }
        List<NamespaceConfig> usable = config.namespaces().stream()
                .filter(namespace -> List.of().equals(found.get(namespace.name())))
                .toList();
        // If all namespaces have problems, skip this step, whose alarm would claim that none is configured.
        if (!usable.isEmpty() || (config.namespaces().isEmpty() && !mayHaveManaged)) {
            TrustPolicyReload.begin(config.withNamespaces(usable), loader, policies, reports, clock);
        }
        usable.stream()
                .map(NamespaceConfig::name)
                .filter(name -> policies.find(name) == null)
                .forEach(name -> found.put(name, List.of("the namespace cannot be loaded; see the warnings")));
        return found;
    }

    /** Discards the events that a gateway would write to its audit log. */
    private static final class NoAudit implements KeySetListener, ReloadListener {
        @Override
        public void keysFetched(NamespaceName namespace) {}

        @Override
        public void keysIgnored(NamespaceName namespace, int used, int ignored, List<String> reasons) {}

        @Override
        public void applied(Alarm.Subject subject, Map<String, String> hashes) {}

        @Override
        public void refused(Alarm.Subject subject, String message) {}
    }
}
