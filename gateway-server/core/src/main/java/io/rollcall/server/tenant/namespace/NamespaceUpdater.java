package io.rollcall.server.tenant.namespace;

import io.rollcall.server.access.token.RemoteJwks.RefreshPolicy;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.base.threads.Watchdog;
import io.rollcall.server.tenant.authority.ManagedNamespaces;
import io.rollcall.server.tenant.kubernetes.KubernetesKeys;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Puts the stored namespaces into effect whenever a record or the gateway's configuration changes. Thread-safe.
 */
public final class NamespaceUpdater implements Reloadable, AutoCloseable {
    private static final long RELEASE_INTERVAL_SECONDS = 10;

    private final ManagedNamespaces managed;
    private final ServedNamespaces served;
    private final KubernetesKeys kubernetesKeys;
    private final AtomicReference<GatewayConfig> config;

    /** A record can contain a large CRL, which takes long to parse, so the updates must not delay other timers. */
    private final SharedTimer thread = new SharedTimer("namespace-updates");

    /** @param config the most recently loaded configuration, which this class replaces after each reload */
    public NamespaceUpdater(
            ManagedNamespaces managed,
            ServedNamespaces served,
            KubernetesKeys kubernetesKeys,
            AtomicReference<GatewayConfig> config) {
        this.managed = managed;
        this.served = served;
        this.kubernetesKeys = kubernetesKeys;
        this.config = config;
    }

    /** Starts to follow the stored records. Call this method once the registry and the ports are open. */
    public void start(Watchdog watchdog) {
        managed.records().onChange(() -> thread.execute(this::applyChanges));
        applyChanges();
        thread.scheduleWithFixedDelay(served::updateUnsettled, 1, 1, TimeUnit.SECONDS);
        thread.scheduleWithFixedDelay(
                served::releaseDeleted, RELEASE_INTERVAL_SECONDS, RELEASE_INTERVAL_SECONDS, TimeUnit.SECONDS);
        watchdog.watch(thread.heartbeat());
    }

    /**
     * Applies all changes to namespaces that this gateway has received. A caller that has just changed a namespace uses
     * this method so that the change is in effect when the administrator gets the reply.
     */
    public synchronized void applyChanges() {
        served.update();
        if (managed.authorities().isPresent()) {
            Map<String, KubernetesRule> rules = new HashMap<>();
            for (NamespaceRecord record : managed.records().all()) {
                record.settings().find(NamespaceKey.KUBERNETES).ifPresent(rule -> rules.put(record.name(), rule));
            }
            kubernetesKeys.update(
                    rules,
                    new RefreshPolicy(config().get(Setting.JWKS_REFRESH), config().get(Setting.JWKS_OUTAGE_TOLERANCE)));
        }
    }

    public ServedNamespaces served() {
        return served;
    }

    public KubernetesKeys kubernetesKeys() {
        return kubernetesKeys;
    }

    public GatewayConfig config() {
        return Objects.requireNonNull(config.get());
    }

    @Override
    public void configure(GatewayConfig changed) {
        config.set(changed);
        applyChanges();
    }

    @Override
    public void close() {
        managed.records().onChange(() -> {});
        thread.shutdownNow();
    }
}
