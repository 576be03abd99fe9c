package io.rollcall.server.access.trust;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.token.KeySetReader;
import io.rollcall.server.access.token.KeySource;
import io.rollcall.server.access.token.RemoteJwks;
import io.rollcall.server.access.token.TokenKeys;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.base.system.StartRefusedException;
import io.rollcall.tls.ServerTrust;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Loads and activates trust policies. A namespace's policy is replaced only if all of its files are valid. Thread-safe.
 */
public final class TrustPolicyLoader {
    /**
     * A time in the far future, which is passed as the current time when a CRL is loaded from the store. This disables
     * the check that refuses a CRL whose issue date is in the future. The gateway that stored the CRL has already made
     * that check, and repeating it could make a gateway whose clock is behind refuse the CRL.
     */
    private static final Instant END_OF_TIME = Instant.ofEpochMilli(Long.MAX_VALUE);

    private final TrustPolicies policies;
    private final GatewayBudget budget;
    private final Clock clock;
    private final Alarms alarms;
    private final KeySetListener listener;
    private final ScheduledExecutorService scheduler;
    private final Executor fetchers;
    private final KeySetReporter reporter;
    private final Map<NamespaceName, RemoteJwks> activeSources = new ConcurrentHashMap<>();

    /**
     * The trial fetches that {@link #probeKeys} has started, by JWKS URL. A caller that must not block does not wait
     * for its fetch, and calls {@code probeKeys} again later. That later call finds the fetch's result here.
     */
    private final AsyncCache<RemoteJwks.Endpoint, Optional<String>> probes =
            Caffeine.newBuilder().expireAfterWrite(Duration.ofMinutes(1)).buildAsync();

    /**
     * @param clock the clock against which the dates of certificates and CRLs are checked
     * @param listener notified when keys are fetched or ignored
     * @param scheduler triggers JWKS fetches. The caller must shut down the scheduler.
     * @param fetchers runs the fetches, with a separate thread for each URL
     */
    public TrustPolicyLoader(
            TrustPolicies policies,
            GatewayBudget budget,
            Clock clock,
            Alarms alarms,
            KeySetListener listener,
            ScheduledExecutorService scheduler,
            Executor fetchers) {
        this.policies = policies;
        this.budget = budget;
        this.clock = clock;
        this.alarms = alarms;
        this.listener = listener;
        this.scheduler = scheduler;
        this.fetchers = fetchers;
        this.reporter = new KeySetReporter(alarms, listener);
    }

    /**
     * Checks a namespace's trust bundle, CRLs and signing keys before they are stored. Does not change the active
     * policy.
     *
     * @throws IllegalArgumentException if a file is invalid. The message names the file and suggests a fix.
     * @throws StartRefusedException if the bundle contains a development CA, and the gateway is not in development mode
     */
    public TrustMaterial validate(IdentityConfig config, ExternalTrust trust) {
        // Check the trust bundle before the signing keys, because only the first error is thrown. If the bundle
        // contains a development CA, the gateway must refuse to start, and a less serious error in the keys must not
        // hide that.
        TrustMaterial material = TrustMaterial.ofNamespace(config.dev(), trust, clock.instant());
        keys(config, trust);
        return material;
    }

    /**
     * Checks the same files as {@link #validate}, but adds the errors to {@code problems} instead of throwing the first
     * one.
     */
    public void check(IdentityConfig config, ExternalTrust trust, Problems problems) {
        problems.check(() -> TrustMaterial.ofNamespace(config.dev(), trust, clock.instant()));
        problems.check(() -> keys(config, trust));
    }

    /** Parses the CAs and CRLs that are stored for a namespace. The result does not depend on the current time. */
    public static TrustMaterial stored(ExternalTrust trust, boolean dev) {
        return LenientTrust.read(trust, files -> TrustMaterial.ofNamespace(dev, files, END_OF_TIME));
    }

    /**
     * Fetches the namespace's JWKS URL once as a trial, so that a wrong URL is refused before it is stored (I3). Does
     * nothing if the keys come from a file, or if this gateway already uses the URL.
     *
     * @param mayWait whether to block until the fetch has ended
     * @return false if the fetch is still in progress, and the caller should retry soon
     * @throws IllegalArgumentException if the fetch failed
     */
    public boolean probeKeys(IdentityConfig config, ExternalTrust trust, boolean mayWait) {
        RemoteJwks active = activeSources.get(trust.name());
        if (!(keys(config, trust) instanceof RemoteJwks remote)
                || (active != null && active.endpoint().equals(remote.endpoint()))) {
            return true;
        }
        CompletableFuture<Optional<String>> probe =
                probes.get(remote.endpoint(), (_, _) -> CompletableFuture.supplyAsync(remote::probe, fetchers));
        if (!mayWait && !probe.isDone()) {
            return false;
        }
        probes.asMap().remove(remote.endpoint(), probe);
        probe.join().ifPresent(error -> {
            throw new IllegalArgumentException(error + "; check the URL and the server's certificate");
        });
        return true;
    }

    /**
     * Activates a namespace's stored CAs, CRLs and signing keys.
     *
     * <p>If the keys come from a URL, this method does not wait for the download, because a slow JWKS server must not
     * delay the activation of a new CRL. The previous keys apply until the first fetch succeeds. If there are no
     * previous keys, tokens are refused with KEYS_UNAVAILABLE.
     *
     * @throws IllegalArgumentException if this gateway cannot use the CAs, CRLs or keys in {@code trust}
     */
    public synchronized void apply(IdentityConfig config, ExternalTrust trust, boolean allowsDiscoveryWithoutToken) {
        NamespaceName name = trust.name();
        TrustMaterial material = stored(trust, config.dev());
        KeySource keys = LenientTrust.read(trust, files -> keys(config, files));
        boolean isNewSource = keys != activeSources.get(name);
        TrustPolicy previous = policies.find(name);
        if (isNewSource && previous != null && keys instanceof RemoteJwks remote) {
            remote.inherit(previous.tokens().keys());
        }
        policies.put(TrustPolicy.of(config, trust, allowsDiscoveryWithoutToken, material, keys));
        reportKeys(name, keys);
        if (isNewSource) {
            stop(activeSources.remove(name));
            alarms.clear(Subject.of(AlarmType.TOKEN_KEYS, name));
            if (keys instanceof RemoteJwks remote) {
                // Activate the source before starting it, so that the listener receives the result of the first fetch.
                remote.activate(budget.of(name));
                activeSources.put(name, remote.start());
            }
        }
    }

    /**
     * Returns the source of the namespace's signing keys. The active source is reused if its URL and settings are
     * unchanged. A new source is returned without being started.
     */
    private KeySource keys(IdentityConfig config, ExternalTrust trust) {
        NamespaceName name = trust.name();
        if (trust.jwksUrl().isEmpty()) {
            KeySource.Keys keys = KeySource.Keys.ofFile(new KeySetReader(trust.rsaAlgorithm()).load(trust.jwks()));
            return () -> keys;
        }
        ServerTrust server = trust.jwksCa()
                .map(file -> PemFile.serverTrust("jwks-ca of " + name, file))
                .orElse(ServerTrust.JVM_DEFAULT);
        RemoteJwks.Endpoint endpoint =
                new RemoteJwks.Endpoint(trust.jwksUrl().get(), server.authorities(), trust.rsaAlgorithm());
        RemoteJwks active = activeSources.get(name);
        if (active != null && active.matches(endpoint, refreshPolicy(config))) {
            return active;
        }
        RemoteJwks.Dependencies dependencies = new RemoteJwks.Dependencies(
                RemoteJwks.Downloader.trusting(server), scheduler, fetchers, Ticker.systemTicker());
        return new RemoteJwks(name, endpoint, refreshPolicy(config), dependencies, fetchListener(name, config));
    }

    /**
     * Raises or clears the alarms about expired CAs, outdated CRLs and a gateway that serves none of its namespaces.
     *
     * @param configured the namespaces that are in the configuration file, and those that were removed from the file
     *     but still have stored data
     */
    public synchronized void updateAlarms(Set<NamespaceName> configured) {
        policies.external()
                .forEach(policy -> new TrustAlarms(alarms, Optional.of(policy.namespace()))
                        .update(policy.material(), clock.instant()));
        Set<NamespaceName> unserved = new TreeSet<>();
        if (policies.isEmpty()) {
            unserved.addAll(configured);
            // The NO_NAMESPACE_SERVED alarm lists the namespaces that should be served. Add those whose stored data or
            // trust files are unusable. Each of them already has an alarm of its own, so take their names from the
            // active alarms. On a new gateway without any namespace, the list stays empty and no alarm is raised.
            alarms.all().stream()
                    .map(Alarm::subject)
                    .filter(alarm ->
                            alarm.type() == AlarmType.TRUST_POLICY || alarm.type() == AlarmType.NAMESPACE_DAMAGED)
                    .forEach(alarm -> alarm.namespace().ifPresent(unserved::add));
        }
        alarms.raiseIf(
                !unserved.isEmpty(),
                AlarmType.NO_NAMESPACE_SERVED,
                "no namespace is served",
                "all nodes are refused",
                "fix the problems that the other alarms report for these namespaces: " + unserved
                        + ". If one has left the configuration file, add it again, or delete its data on the"
                        + " Namespaces page");
    }

    public TrustPolicies policies() {
        return policies;
    }

    /** Stops serving a namespace. */
    public synchronized void drop(NamespaceName namespace) {
        new TrustAlarms(alarms, Optional.of(namespace)).clear();
        stop(activeSources.remove(namespace));
        alarms.clear(Subject.of(AlarmType.TOKEN_KEYS, namespace));
        reporter.forget(namespace);
        policies.remove(namespace);
    }

    private void reportKeys(NamespaceName namespace, KeySource source) {
        TokenKeys keys = source.keysOrNull();
        if (keys != null) {
            reporter.report(namespace, keys);
        }
    }

    /** Triggers a fetch of every remote JWKS without blocking. */
    public void fetchKeys() {
        activeSources.values().forEach(RemoteJwks::fetchSoon);
    }

    private static RemoteJwks.RefreshPolicy refreshPolicy(IdentityConfig config) {
        return new RemoteJwks.RefreshPolicy(config.jwksRefresh(), config.jwksOutageTolerance());
    }

    private static void stop(@Nullable RemoteJwks source) {
        if (source != null) {
            source.stop();
        }
    }

    /** Handles the fetch results of a namespace's active key source. */
    private RemoteJwks.Listener fetchListener(NamespaceName namespace, IdentityConfig config) {
        return new RemoteJwks.Listener() {
            @Override
            public void changed(TokenKeys keys) {
                policies.advanceGeneration(namespace);
                listener.keysFetched(namespace);
                reporter.report(namespace, keys);
            }

            @Override
            public void fetched() {
                alarms.clear(Subject.of(AlarmType.TOKEN_KEYS, namespace));
            }

            @Override
            public void failed(String message) {
                alarms.raise(
                        Subject.of(AlarmType.TOKEN_KEYS, namespace),
                        "the signing keys cannot be fetched",
                        "the last valid keys stay active for "
                                + config.jwksOutageTolerance().toSeconds()
                                + " s after the last successful fetch; if no keys are active, all tokens are refused",
                        message + "; check the URL and the server's certificate");
            }
        };
    }
}
