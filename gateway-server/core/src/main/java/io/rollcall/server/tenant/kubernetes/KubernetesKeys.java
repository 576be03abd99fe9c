package io.rollcall.server.tenant.kubernetes;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.token.RemoteJwks;
import io.rollcall.server.access.token.RemoteJwks.RefreshPolicy;
import io.rollcall.server.access.token.TokenClaims;
import io.rollcall.server.access.token.TokenKeys;
import io.rollcall.server.access.token.TokenVerifier;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the signing keys for each namespace's Kubernetes rule. The keys are fetched in the background, and no request
 * waits for them, so a slow key set delays no other namespace (I4). Thread-safe.
 */
public final class KubernetesKeys {
    private final LocalCluster local;
    private final GatewayBudget budget;
    private final Alarms alarms;
    private final ScheduledExecutorService scheduler;
    private final Executor fetchers;
    private final Ticker ticker;
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();

    /**
     * The parts of a Kubernetes rule that determine where its signing keys come from. If only other parts of the rule
     * change, the keys that were already fetched are kept.
     */
    private record Cluster(String issuer, String jwks, String jwksCa) {
        Cluster(KubernetesRule rule) {
            this(rule.issuer(), rule.jwks(), rule.jwksCa());
        }
    }

    /**
     * The state of one namespace's Kubernetes rule, including the signing keys that were fetched for it.
     *
     * @param keys the signing keys, or null if this gateway cannot use the rule. For example, the rule may refer to the
     *     gateway's own Kubernetes cluster although this gateway runs outside Kubernetes
     */
    private record Entry(
            Cluster cluster,
            RefreshPolicy policy,
            Supplier<String> issuer,
            @Nullable RemoteJwks keys) {}

    /** A token that the rule's cluster has signed. Its claims have not been checked yet. */
    public record SignedToken(TokenClaims claims, String expectedIssuer) {}

    /**
     * @param fetchers runs the downloads of the signing keys. It must provide a thread for each download in progress,
     *     so that a slow server delays no other download
     */
    public KubernetesKeys(
            LocalCluster local,
            GatewayBudget budget,
            Alarms alarms,
            ScheduledExecutorService scheduler,
            Executor fetchers,
            Ticker ticker) {
        this.local = local;
        this.budget = budget;
        this.alarms = alarms;
        this.scheduler = scheduler;
        this.fetchers = fetchers;
        this.ticker = ticker;
    }

    /**
     * Checks that this gateway can determine where and how to fetch the signing keys for a Kubernetes rule. Opens no
     * connection.
     *
     * @throws IllegalArgumentException if it cannot; the message explains how to fix that
     */
    public void check(KubernetesRule rule) {
        ClusterKeySource.of(rule, local);
    }

    /**
     * Starts to fetch the signing keys for each of the given Kubernetes rules, and stops doing so for all other rules.
     * The map's keys are the names of Rollcall namespaces. This method itself opens no connection.
     */
    public synchronized void update(Map<String, KubernetesRule> rules, RefreshPolicy policy) {
        entries.forEach((name, entry) -> {
            KubernetesRule rule = rules.get(name);
            if (rule == null
                    || !entry.cluster().equals(new Cluster(rule))
                    || !entry.policy().equals(policy)) {
                entries.remove(name);
                Optional.ofNullable(entry.keys()).ifPresent(RemoteJwks::stop);
                alarms.clear(alarm(name));
            }
        });
        rules.forEach((name, rule) -> entries.computeIfAbsent(name, _ -> start(name, rule, policy)));
    }

    private Entry start(String namespace, KubernetesRule rule, RefreshPolicy policy) {
        AlarmListener listener = new AlarmListener(alarms, alarm(namespace));
        try {
            ClusterKeySource source = ClusterKeySource.ofStored(rule, local);
            RemoteJwks keys = new RemoteJwks(
                    new NamespaceName(namespace),
                    new RemoteJwks.Endpoint(source.address(), List.of(), ExternalTrust.DEFAULT_RSA_ALGORITHM),
                    policy,
                    new RemoteJwks.Dependencies(source.downloader(), scheduler, fetchers, ticker),
                    listener);
            keys.activate(budget.of(namespace));
            return new Entry(new Cluster(rule), policy, source.issuer(), keys.start());
        } catch (IllegalArgumentException e) {
            // This gateway cannot use the rule, for example because the gateway runs outside Kubernetes. It would have
            // refused to store such a rule, so the rule was stored by another gateway, or restored from a backup.
            listener.failed(String.valueOf(e.getMessage()));
            return new Entry(new Cluster(rule), policy, rule::issuer, null);
        }
    }

    private static Subject alarm(String namespace) {
        return Subject.of(AlarmType.KUBERNETES_KEYS, new NamespaceName(namespace));
    }

    /**
     * Verifies that a current signing key of the rule's Kubernetes cluster has signed the token. Returns empty if the
     * signature cannot be verified, whatever the cause.
     */
    public Optional<SignedToken> verify(String namespace, KubernetesRule rule, String token) {
        Entry entry = entries.get(namespace);
        RemoteJwks keys = entry == null ? null : entry.keys();
        if (entry == null || keys == null || !entry.cluster().equals(new Cluster(rule))) {
            return Optional.empty();
        }
        if (keys.keysOrNull() == null) {
            // The gateway has no usable keys. Request an early fetch, so that pods need not wait for the next periodic
            // one.
            keys.onUnknownKey();
        }
        try {
            return Optional.of(new SignedToken(
                    TokenVerifier.signedClaims(token, keys), entry.issuer().get()));
        } catch (RefusedException notSigned) {
            return Optional.empty();
        }
    }

    /** Returns whether the last fetch of the rule's keys has succeeded, and they are still valid. */
    public boolean areCurrent(String namespace, KubernetesRule rule) {
        Entry entry = entries.get(namespace);
        RemoteJwks keys = entry != null && entry.cluster().equals(new Cluster(rule)) ? entry.keys() : null;
        return keys != null && keys.lastError() == null && keys.keysOrNull() != null;
    }

    private record AlarmListener(Alarms alarms, Subject alarm) implements RemoteJwks.Listener {
        @Override
        public void changed(TokenKeys keys) {
            // A change of the signing keys requires no action. A pod's token is verified separately for each request,
            // so there are no open connections whose tokens would have to be verified again.
        }

        @Override
        public void fetched() {
            alarms.clear(alarm);
        }

        @Override
        public void failed(String message) {
            alarms.raise(
                    alarm,
                    "the signing keys of the Kubernetes cluster cannot be fetched",
                    "pods cannot enroll or renew at this gateway, except with keys that it has fetched within"
                            + " jwks-outage-tolerance",
                    message);
        }
    }
}
