package io.rollcall.server.app.check;

import io.rollcall.server.access.trust.KeySetListener;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.Problems;
import java.time.Clock;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;

/** Determines which namespaces a start would serve, and raises the alarms that a start would raise for them. */
final class NamespaceCheck {

    private final TrustPolicyLoader loader;

    /** @param idle an executor that runs no task */
    NamespaceCheck(TrustPolicies policies, Alarms alarms, ScheduledExecutorService idle, Clock clock) {
        this.loader = new TrustPolicyLoader(policies, clock, alarms, new NoAudit(), idle, idle);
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
            ExternalTrust trust = namespace.trustOnDisk();
            loader.check(config, trust, problems);
            if (problems.all().isEmpty()) {
                loader.apply(config, trust);
            }
            found.put(namespace.name(), problems.all());
        }

        // If all namespaces have problems, skip this step, whose alarm would claim that none is configured.
        if (found.containsValue(List.of()) || (config.namespaces().isEmpty() && !mayHaveManaged)) {
            loader.updateAlarms(found.keySet());
        }
        return found;
    }

    /** Discards the events that a gateway would write to its audit log. */
    private static final class NoAudit implements KeySetListener {
        @Override
        public void keysFetched(NamespaceName namespace) {}

        @Override
        public void keysIgnored(NamespaceName namespace, int used, int ignored, List<String> reasons) {}
    }
}
