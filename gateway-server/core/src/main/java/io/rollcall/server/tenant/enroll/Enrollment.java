package io.rollcall.server.tenant.enroll;

import com.google.common.util.concurrent.AtomicLongMap;
import com.google.common.util.concurrent.Striped;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.token.RemoteJwks.RefreshPolicy;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.config.PublicAddress;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.reload.WatchedFiles;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.base.threads.Watchdog;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.kubernetes.KubernetesKeys;
import io.rollcall.server.tenant.kubernetes.LocalCluster;
import io.rollcall.server.tenant.namespace.NamespaceEditor;
import io.rollcall.server.tenant.namespace.ServedNamespaces;
import io.rollcall.server.tenant.state.Authorities;
import io.rollcall.server.tenant.state.EnrollmentState;
import io.rollcall.server.tenant.state.Identities;
import io.rollcall.server.tenant.state.JoinTokens;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.ManagedNamespaces;
import io.rollcall.server.tenant.state.MasterKey;
import io.rollcall.server.tenant.state.NamespaceRecord;
import io.rollcall.server.tenant.state.Namespaces;
import io.rollcall.server.tenant.state.RenewalLog;
import io.rollcall.server.tenant.state.Uptime;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Creates and connects the components that enroll nodes and renew their credentials. Every gateway serves the managed
 * namespaces in its store, but only a gateway with a master key issues credentials. Thread-safe.
 */
public final class Enrollment implements Reloadable, AutoCloseable {
    /** The value to pass to {@link #requestCount} to get the number of requests that have received credentials. */
    public static final String ISSUED = "issued";

    private static final long PRUNE_INTERVAL_SECONDS = 10;
    private static final int LOCK_STRIPES = 64;

    private final EnrollmentState state;
    private final ServedNamespaces served;
    private final NamespaceEditor editor;
    private final KubernetesKeys kubernetesKeys;
    private final Optional<Issuing> issuing;
    private final Optional<ServerChainGuard> chainGuard;
    private final Optional<Uptime> uptime;
    private final IdentityCollector collector;
    private final AtomicLongMap<String> counts = AtomicLongMap.create();

    /** Runs the background writes, which may wait for the store. */
    private final SharedTimer writer = new SharedTimer("enrollment-records");

    /**
     * Updates the served namespaces after their stored definitions have changed. A definition can contain a large CRL,
     * which takes long to parse, so this work must not delay the gateway's other periodic tasks.
     */
    private final SharedTimer updater = new SharedTimer("namespace-updates");

    private volatile GatewayConfig config;
    private volatile Runnable onNamespaceChange = () -> {};

    /** The parts that need a master key. */
    public record Issuing(Enroller enroller, PublicEndpoint endpoint, Rollout rollout) {}

    /**
     * Loads the stored namespaces, join tokens and identities. No namespace is served until
     * {@link ServedNamespaces#update} is called.
     *
     * @throws IOException if the store or the master key cannot be read
     */
    public Enrollment(
            BasePart base,
            DamagedRecords store,
            Freshness freshness,
            TrustPolicyLoader loader,
            NamespaceQuotas quotas,
            Audit audit,
            ReloadReports reports)
            throws IOException {
        config = base.config();
        Clock clock = base.clock();
        SecureRandom random = new SecureRandom();
        Supplier<IdentityConfig> identity = () -> config.identity();
        Optional<Path> keyFile = config.get(Setting.MASTER_KEY_FILE);
        Optional<Authorities> authorities = keyFile.isEmpty()
                ? Optional.empty()
                : Optional.of(new Authorities(MasterKey.load(keyFile.get()), clock));

        Consumer<String> changed = name -> base.changed(new NamespaceName(name));
        StoredRecords.Listener<NamespaceRecord> onRecord = (record, before, after) -> {
            if (before != null && before.issued() != null) {
                authorities.ifPresent(Authorities::clearCache);
            }
            changed.accept(record.name());
            onNamespaceChange.run();
        };
        Namespaces records = new Namespaces(store, onRecord, quotas.budget(), clock);
        ManagedNamespaces namespaces = new ManagedNamespaces(records, authorities, this::trustDomain, random, clock);
        JoinTokens tokens = new JoinTokens(store, quotas.budget(), changed, random, clock);
        Identities identities = new Identities(
                store,
                tokens,
                quotas.budget(),
                changed,
                name -> loader.policies().advanceGeneration(new NamespaceName(name)),
                clock);
        Instant restoredAt = RestoreRecord.find(store).map(RestoreRecord::time).orElse(Instant.MIN);
        state = new EnrollmentState(namespaces, tokens, identities, new RenewalLog(identities, restoredAt), store);
        uptime = authorities.isEmpty() ? Optional.empty() : Optional.of(new Uptime(store, identities, clock));
        served = new ServedNamespaces(state, loader, quotas, () -> config, reports.alarms(), clock);
        editor = new NamespaceEditor(namespaces, served, loader, () -> config, random, clock);

        kubernetesKeys = new KubernetesKeys(
                LocalCluster.ofThisProcess(),
                quotas.budget(),
                reports.alarms(),
                base.threads().timers,
                base.threads().fetchers,
                base.ticker());
        EnrollmentLimits limits = new EnrollmentLimits(quotas::of, base.tenants(), base.ticker());
        EnrollmentAudit enrollmentAudit = new EnrollmentAudit(audit, identity, counts, clock);
        collector = new IdentityCollector(state, limits, enrollmentAudit, clock, base.ticker());
        issuing = authorities.map(keys -> {
            PublicEndpoint endpoint = new PublicEndpoint(() -> config, reports);
            Rollout rollout = new Rollout(state, endpoint, limits, clock);
            Enroller enroller = new Enroller(
                    state,
                    new TokenEnrollment(
                            tokens, identities, collector, limits, enrollmentAudit, clock, Striped.lock(LOCK_STRIPES)),
                    new PodEnrollment(
                            kubernetesKeys, this::trustDomain, identities, collector, limits, enrollmentAudit, clock),
                    new CredentialIssuer(keys, state.renewals(), rollout, identity, random, clock),
                    limits,
                    enrollmentAudit,
                    served::isServed,
                    freshness,
                    clock);
            return new Issuing(enroller, endpoint, rollout);
        });
        chainGuard = issuing.map(parts -> new ServerChainGuard(store, state, parts.endpoint(), clock));
        acceptServerCertificate(config.get(Setting.TLS_CERTIFICATE), config.get(Setting.TLS_KEY_FILE));
    }

    /**
     * Checks that enrolled nodes can verify a server certificate of this gateway. Call this method before the gateway
     * starts to use the certificate. If the certificate's CA differs from that of the previous certificate, this method
     * blocks while it accesses the store.
     *
     * @throws IllegalArgumentException if enrolled nodes could not verify the certificate
     */
    public void acceptServerCertificate(Path certificate, Path key) throws IOException {
        if (chainGuard.isPresent()) {
            chainGuard.get().accept(certificate, key, config);
        }
    }

    /**
     * Checks that the master key file can be loaded, and adds any failure to {@code problems}. Does not read the store.
     */
    public static void checkCredentials(GatewayConfig config, Problems problems) {
        config.get(Setting.MASTER_KEY_FILE).ifPresent(file -> problems.check(() -> MasterKey.load(file)));
    }

    /**
     * Starts the background tasks. They update the served namespaces whenever a stored definition changes, and perform
     * the periodic writes to the store. Call this method once the registry and the ports are open.
     */
    public void start(int nodePort, int enrollPort, Watchdog watchdog) {
        issuing.ifPresent(parts -> parts.endpoint().listeningOn(nodePort, enrollPort));
        onNamespaceChange = () -> updater.execute(this::applyChanges);
        applyChanges();
        updater.scheduleWithFixedDelay(served::updateUnsettled, 1, 1, TimeUnit.SECONDS);
        watchdog.watch(updater.heartbeat());
        writer.scheduleWithFixedDelay(this::flush, 1, 1, TimeUnit.SECONDS);
        writer.scheduleWithFixedDelay(this::maintain, PRUNE_INTERVAL_SECONDS, PRUNE_INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    /** Performs the periodic writes and deletions now. Blocks while it writes to the store. */
    public void maintain() {
        // A timer also calls this method. Without the lock, a direct call could conflict with the timer's call, and
        // return while that call is still writing to the store.
        synchronized (writer) {
            collector.sweep();
            uptime.ifPresent(Uptime::update);
            flush();
            state.prune();
            served.releaseDeleted();
        }
    }

    /**
     * Stores what has so far been noted only in memory about each identity: when it last renewed, and which
     * {@linkplain Rollout version} of the gateway addresses and CAs it has installed. Both writes change the same
     * records, so the lock keeps them from conflicting.
     */
    private void flush() {
        synchronized (writer) {
            state.renewals().flush();
            rollout().ifPresent(Rollout::flush);
        }
    }

    public IdentityCollector collector() {
        return collector;
    }

    public EnrollmentState state() {
        return state;
    }

    public NamespaceEditor editor() {
        return editor;
    }

    public ServedNamespaces served() {
        return served;
    }

    /**
     * Returns how many requests for credentials have had the given result, which is {@link #ISSUED} or an error code.
     */
    public long requestCount(String result) {
        return counts.get(result);
    }

    /** Returns the components that issue credentials, or empty if the gateway has no master key. */
    public Optional<Issuing> issuing() {
        return issuing;
    }

    /**
     * Returns the component that distributes new addresses and CAs to nodes, or empty if the gateway has no master key.
     */
    public Optional<Rollout> rollout() {
        return issuing.map(Issuing::rollout);
    }

    public String trustDomain() {
        return config.get(Setting.TRUST_DOMAIN);
    }

    /** Returns the {@link GatewayConfig#publicAddress} of the most recently loaded configuration. */
    public PublicAddress publicAddress() {
        return config.publicAddress();
    }

    /**
     * Applies all changes to managed namespaces that this gateway has received. A caller that has just changed a
     * namespace uses this method so that the change is in effect when the administrator gets the reply.
     */
    public synchronized void applyChanges() {
        served.update();
        if (issuing.isPresent()) {
            Map<String, KubernetesRule> rules = new HashMap<>();
            for (ManagedNamespace namespace : state.namespaces().all()) {
                Optional.ofNullable(namespace.settings().kubernetes())
                        .ifPresent(rule -> rules.put(namespace.name(), rule));
            }
            kubernetesKeys.update(
                    rules,
                    new RefreshPolicy(config.get(Setting.JWKS_REFRESH), config.get(Setting.JWKS_OUTAGE_TOLERANCE)));
        }
    }

    /**
     * Checks that this gateway can use a namespace's rule for enrolling Kubernetes pods.
     *
     * @throws IllegalArgumentException if this gateway could never fetch the keys that verify the pods' tokens, for
     *     example because the rule has an invalid JWKS URL
     */
    public void requireUsable(KubernetesRule rule) {
        kubernetesKeys.check(rule);
    }

    /**
     * Reads the namespace's record from the store, and then updates the trust policies and quotas of all namespaces.
     */
    public void refresh(NamespaceName name) throws IOException {
        state.namespaces().findLatest(name.value());
        served.update();
    }

    @Override
    public void configure(GatewayConfig changed) {
        // If master-key-file was removed from the configuration, this gateway still issues credentials until it
        // restarts, because it reads the key only at startup. Issued credentials must include the gateway's public
        // addresses, but a configuration without a master key may omit them. In that case, keep the previous addresses.
        if (issuing.isEmpty() || changed.get(Setting.MASTER_KEY_FILE).isPresent()) {
            config = changed;
        } else {
            config = new GatewayConfig(
                    changed.settings().with(Setting.PUBLIC_ADDRESSES, config.get(Setting.PUBLIC_ADDRESSES)),
                    changed.namespaces(),
                    changed.ownSettings(),
                    changed.explicitTimeouts());
        }
        applyChanges();
    }

    @Override
    public List<WatchedFiles> files() {
        return issuing.stream().map(parts -> parts.endpoint().file()).toList();
    }

    @Override
    public void close() {
        onNamespaceChange = () -> {};
        updater.shutdownNow();
        writer.shutdownNow();
    }
}
