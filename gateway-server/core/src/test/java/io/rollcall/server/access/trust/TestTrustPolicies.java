package io.rollcall.server.access.trust;

import io.rollcall.server.access.auth.NoopIdentityListener;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiPredicate;

/** Creates trust policies from files for tests. The files are not watched for changes. */
public final class TestTrustPolicies {
    private TestTrustPolicies() {}

    /** Loads the policies of all configured namespaces. Every JWKS must be a local file. */
    public static TrustPolicies of(GatewayConfig config, Clock clock) {
        return of(config, clock, (_, _) -> false);
    }

    static TrustPolicies of(GatewayConfig config, Clock clock, BiPredicate<Caller, String> blocks) {
        TrustPolicies policies = new TrustPolicies(blocks);
        TrustPolicyLoader loader = loader(policies, clock, Executors.newSingleThreadScheduledExecutor(_ -> {
            throw new AssertionError("loading keys from files must not start a thread");
        }));
        config.namespaces()
                .forEach(namespace -> loader.apply(
                        config.identity(),
                        namespace.trustOnDisk(),
                        config.ownSettings().get(namespace.name()).allowsDiscoveryWithoutToken()));
        return policies;
    }

    static TrustPolicyLoader loader(TrustPolicies policies, Clock clock, ScheduledExecutorService background) {
        return new TrustPolicyLoader(
                policies,
                TestQuotas.unlimitedBudget(),
                clock,
                new Alarms(clock, _ -> {}),
                new NoopIdentityListener(),
                background,
                background);
    }

    /** Activates a policy without loading any files. */
    public static void put(TrustPolicies policies, TrustPolicy policy) {
        policies.put(policy);
    }

    /** Stops serving a namespace. */
    public static void remove(TrustPolicies policies, NamespaceName namespace) {
        policies.remove(namespace);
    }

    /** Returns a trust manager for the policies of all configured namespaces. */
    public static ClientTrustManager trust(GatewayConfig config, Clock clock) {
        return new ClientTrustManager(of(config, clock), clock);
    }

    /** Returns a configuration with only the first namespace, in which the given files are added or replaced. */
    public static GatewayConfig withFiles(GatewayConfig config, Map<String, Path> files) {
        NamespaceConfig first = config.namespaces().getFirst();
        Map<String, Path> paths = new HashMap<>(first.paths());
        paths.putAll(files);
        NamespaceConfig changed = new NamespaceConfig(first.name(), first.options(), paths);
        return new GatewayConfig(
                config.settings(),
                List.of(changed),
                config.ownSettings(),
                config.explicitTimeouts(),
                config.directory());
    }
}
