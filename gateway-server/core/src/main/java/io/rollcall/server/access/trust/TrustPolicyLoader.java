package io.rollcall.server.access.trust;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.token.KeySetReader;
import io.rollcall.server.access.token.KeySource;
import io.rollcall.server.access.token.RemoteJwks;
import io.rollcall.server.access.token.TokenKeys;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.Problems;
import io.rollcall.tls.ServerTrust;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Loads and activates trust policies. A namespace's policy is replaced only if all of its files are valid. This class
 * is not thread-safe. It is used first by the startup thread and then by the reloader thread.
 */
public final class TrustPolicyLoader {

    private final TrustPolicies policies;
    private final Clock clock;
    private final Alarms alarms;
    private final KeySetListener listener;
    private final ScheduledExecutorService scheduler;
    private final Executor fetchers;
    private final KeySetReporter reporter;
    private final Map<NamespaceName, RemoteJwks> activeSources = new HashMap<>();
    /**
     * The JWKS fetchers that are not in use yet. A new fetcher is created when a namespace's JWKS URL or fetch settings
     * change. The new fetcher must fetch keys successfully before it replaces the namespace's active fetcher.
     */
    private final Map<NamespaceName, RemoteJwks> candidates = new HashMap<>();

    /**
     * @param clock the clock against which the dates of certificates and CRLs are checked
     * @param listener notified when keys are fetched or ignored
     * @param scheduler triggers JWKS fetches. The caller must shut down the scheduler.
     * @param fetchers runs the fetches, with a separate thread for each URL
     */
    public TrustPolicyLoader(
            TrustPolicies policies,
            Clock clock,
            Alarms alarms,
            KeySetListener listener,
            ScheduledExecutorService scheduler,
            Executor fetchers) {
        this.policies = policies;
        this.clock = clock;
        this.alarms = alarms;
        this.listener = listener;
        this.scheduler = scheduler;
        this.fetchers = fetchers;
        this.reporter = new KeySetReporter(alarms, listener);
    }

    /**
     * Applies a namespace's current configuration and files atomically. If the namespace has no active policy yet, the
     * policy is activated without waiting for a remote JWKS, and tokens are refused with KEYS_UNAVAILABLE until the
     * keys have been fetched.
     *
     * @return true if the policy was applied, or false if the first fetch from a new JWKS URL is still in progress and
     *     the caller should retry soon
     * @throws IllegalArgumentException if a file or setting is invalid. The message names the file and suggests a fix.
     * @throws StartRefusedException if the bundle contains a development CA outside development mode
     */
    public boolean apply(IdentityConfig config, NamespaceConfig namespace) {
        TrustPolicy previous = policies.find(namespace.name());
        Instant now = clock.instant();
        // Load the trust bundle before the signing keys. A development CA in the bundle must abort startup. If the keys
        // were loaded first and were invalid, the bundle would not be checked for such a CA.
        TrustMaterial material = TrustMaterial.ofNamespace(config, namespace, now);
        if (previous != null) {
            material.requireCanReplace(previous.material(), now);
        }
        KeySource keys = keys(config, namespace);
        if (keys == null) {
            return false;
        }
        TrustPolicy loaded = TrustPolicy.of(config, namespace, material, keys);
        activate(namespace.name(), keys);
        policies.put(loaded);
        reportKeys(namespace.name(), keys);
        return true;
    }

    /**
     * Reports the problems that would make the first {@link #apply} for a namespace fail. Unlike that method, this one
     * also loads the signing keys if the trust bundle cannot be used. Activates nothing.
     */
    public void check(IdentityConfig config, NamespaceConfig namespace, Problems problems) {
        problems.check(() -> TrustMaterial.ofNamespace(config, namespace, clock.instant()));
        problems.check(() -> keys(config, namespace));
    }

    /** Stops serving a namespace. */
    public void drop(NamespaceName namespace) {
        stop(candidates.remove(namespace));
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
    void fetchKeys() {
        activeSources.values().forEach(RemoteJwks::fetchSoon);
        candidates.values().forEach(RemoteJwks::fetchSoon);
    }

    private @Nullable KeySource keys(IdentityConfig config, NamespaceConfig namespace) {
        if (!namespace.jwks().isFetched()) {
            KeySetReader reader = new KeySetReader(namespace.jwks().rsaAlgorithm());
            KeySource.Keys keys =
                    KeySource.Keys.ofFile(reader.load(namespace.jwks().address()));
            return () -> keys;
        }
        ServerTrust trust = trust(namespace);
        RemoteJwks.Endpoint endpoint = endpoint(namespace, trust);
        RemoteJwks current = activeSources.get(namespace.name());
        if (current != null && current.matches(endpoint, refreshPolicy(config))) {
            return current;
        }
        if (policies.find(namespace.name()) == null) {
            return source(config, namespace, trust);
        }
        RemoteJwks candidate = candidates.get(namespace.name());
        if (candidate == null || !candidate.matches(endpoint, refreshPolicy(config))) {
            stop(candidate);
            candidate = source(config, namespace, trust).start();
            candidates.put(namespace.name(), candidate);
        }
        if (candidate.isReady()) {
            return candidate;
        }
        String error = candidate.lastError();
        if (error != null) {
            throw new IllegalArgumentException(error + "; check the URL and the server's certificate");
        }
        return null;
    }

    /**
     * Makes {@code keys} the namespace's source of signing keys, and stops fetching from any other JWKS source of that
     * namespace.
     */
    private void activate(NamespaceName namespace, KeySource keys) {
        RemoteJwks candidate = candidates.remove(namespace);
        if (candidate != keys) {
            stop(candidate);
        }
        RemoteJwks previous = activeSources.get(namespace);
        if (previous != keys) {
            stop(previous);
            activeSources.remove(namespace);
            alarms.clear(Subject.of(AlarmType.TOKEN_KEYS, namespace));
        }
        if (keys instanceof RemoteJwks remote) {
            remote.activate(); // Activate before starting, so that the listener receives the first fetch result.
            activeSources.put(namespace, remote.start());
        }
    }

    private RemoteJwks source(IdentityConfig config, NamespaceConfig namespace, ServerTrust trust) {
        RemoteJwks.Dependencies dependencies = new RemoteJwks.Dependencies(
                RemoteJwks.Downloader.trusting(trust), scheduler, fetchers, Ticker.systemTicker());
        return new RemoteJwks(
                namespace.name(),
                endpoint(namespace, trust),
                refreshPolicy(config),
                dependencies,
                new FetchListener(namespace.name(), config));
    }

    private static ServerTrust trust(NamespaceConfig namespace) {
        return namespace
                .jwks()
                .authorities()
                .map(file -> PemFile.serverTrust("jwks-ca of " + namespace.name(), file))
                .orElse(ServerTrust.JVM_DEFAULT);
    }

    private static RemoteJwks.Endpoint endpoint(NamespaceConfig namespace, ServerTrust trust) {
        return new RemoteJwks.Endpoint(
                namespace.jwks().address(),
                trust.authorities(),
                namespace.jwks().rsaAlgorithm());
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
    private final class FetchListener implements RemoteJwks.Listener {
        private final NamespaceName namespace;
        private final IdentityConfig config;

        FetchListener(NamespaceName namespace, IdentityConfig config) {
            this.namespace = namespace;
            this.config = config;
        }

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
    }
}
