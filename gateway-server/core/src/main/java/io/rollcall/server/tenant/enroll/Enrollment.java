package io.rollcall.server.tenant.enroll;

import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.token.RemoteJwks.RefreshPolicy;
import io.rollcall.server.access.trust.TrustPolicies;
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
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.tenant.kubernetes.KubernetesKeys;
import io.rollcall.server.tenant.kubernetes.LocalCluster;
import io.rollcall.server.tenant.state.Authorities;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.EnrollmentState;
import io.rollcall.server.tenant.state.Identities;
import io.rollcall.server.tenant.state.JoinTokens;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.ManagedNamespaces;
import io.rollcall.server.tenant.state.MasterKey;
import io.rollcall.server.tenant.state.NamespaceSettings;
import io.rollcall.server.tenant.state.RenewalLog;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Creates and connects the parts of enrollment. Every gateway serves the managed namespaces in its store, but only a
 * gateway with a master key issues credentials. Thread-safe.
 */
public final class Enrollment implements Reloadable, AutoCloseable {
    private static final Duration UPDATE_INTERVAL = Duration.ofSeconds(1);
    private static final long PRUNE_INTERVAL_SECONDS = 10;

    private final EnrollmentState state;
    private final ManagedPolicies managedPolicies;
    private final KubernetesKeys kubernetesKeys;
    private final Optional<Issuing> issuing;
    private final RequestCounts counts = new RequestCounts();

    /** Runs the background writes, which may wait for the store. */
    private final SharedTimer writer = new SharedTimer("enrollment-records");

    private volatile GatewayConfig config;
    private volatile Runnable onNamespaceChange = () -> {};

    /** The parts that need a master key. */
    public record Issuing(Enroller enroller, PublicEndpoint endpoint) {}

    /**
     * Loads the stored records, and activates the trust policies of the managed namespaces.
     *
     * @throws IOException if the store or the master key cannot be read
     */
    public Enrollment(
            BasePart base,
            DamagedRecords store,
            Freshness freshness,
            TrustPolicies policies,
            NamespaceQuotas quotas,
            Audit audit,
            ReloadReports reports)
            throws IOException {
        config = base.config();
        Clock clock = base.clock();
        SecureRandom random = new SecureRandom();
        Supplier<IdentityConfig> identity = () -> config.identity();
        Optional<Path> keyFile = config.get(Setting.MASTER_KEY);
        Optional<Authorities> authorities = keyFile.isEmpty()
                ? Optional.empty()
                : Optional.of(new Authorities(MasterKey.load(keyFile.get()), clock));

        Consumer<String> changed = name -> base.changed(new NamespaceName(name));
        ManagedNamespaces namespaces = new ManagedNamespaces(
                store,
                authorities,
                () -> config.get(Setting.TRUST_DOMAIN),
                changed.andThen(name -> onNamespaceChange.run()),
                random,
                clock);
        JoinTokens tokens = new JoinTokens(store, changed, random, clock);
        Identities identities = new Identities(
                store, tokens, changed, name -> policies.advanceGeneration(new NamespaceName(name)), clock);
        state = new EnrollmentState(namespaces, tokens, identities, new RenewalLog(identities), store);
        managedPolicies = new ManagedPolicies(state, policies, quotas, () -> config, reports.alarms(), clock);
        managedPolicies.update();

        kubernetesKeys = new KubernetesKeys(
                LocalCluster.ofThisProcess(),
                reports.alarms(),
                base.threads().timers,
                base.threads().fetchers,
                base.ticker());
        issuing = authorities.map(keys -> new Issuing(
                new Enroller(
                        state,
                        kubernetesKeys,
                        new CredentialIssuer(keys, state.renewals(), identity, random, clock),
                        new EnrollmentLimits(quotas::of, base.ticker()),
                        new EnrollmentAudit(audit, identity, counts, clock),
                        managedPolicies::isServed,
                        freshness,
                        clock),
                new PublicEndpoint(() -> config, reports)));
    }

    /** Loads the master key as a start would, without reading the store. */
    public static void checkCredentials(GatewayConfig config, Problems problems) {
        config.get(Setting.MASTER_KEY).ifPresent(file -> problems.check(() -> MasterKey.load(file)));
    }

    /** Starts to follow changes. Call this method once the registry and the ports are open. */
    public void start(int nodePort, int enrollPort, SharedExecutors threads) {
        issuing.ifPresent(parts -> parts.endpoint().listeningOn(nodePort, enrollPort));
        applyChanges();
        onNamespaceChange = () -> threads.timers.execute(this::applyChanges);
        threads.repeat(this::applyChanges, UPDATE_INTERVAL);
        writer.scheduleWithFixedDelay(state.renewals()::flush, 1, 1, TimeUnit.SECONDS);
        writer.scheduleWithFixedDelay(state::prune, PRUNE_INTERVAL_SECONDS, PRUNE_INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    public EnrollmentState state() {
        return state;
    }

    /** Returns the default settings of a new namespace. Later changes of {@code bootstrap-policy} do not affect it. */
    public NamespaceSettings initialSettings() {
        return NamespaceSettings.DEFAULT.withBootstrapPolicy(config.get(Setting.BOOTSTRAP_POLICY));
    }

    public boolean isManaged(NamespaceName name) {
        return state.namespaces().find(name.value()).isPresent();
    }

    public RequestCounts counts() {
        return counts;
    }

    /** Returns empty if the gateway has no master key. */
    public Optional<Issuing> issuing() {
        return issuing;
    }

    /** Returns the first of the {@code public-addresses}, or the host on which the gateway listens if there is none. */
    public PublicAddress publicAddress() {
        return config.get(Setting.PUBLIC_ADDRESSES).stream()
                .findFirst()
                .orElseGet(() -> new PublicAddress(config.get(Setting.HOST), OptionalInt.empty()));
    }

    /** Applies a change to a managed namespace now, so that it is in effect when the administrator gets the reply. */
    public synchronized void applyChanges() {
        managedPolicies.update();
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

    /** @throws ChangeRefusedException if this gateway could never fetch the keys for the rule */
    public void requireUsable(KubernetesRule rule) throws ChangeRefusedException {
        try {
            kubernetesKeys.check(rule);
        } catch (IllegalArgumentException e) {
            throw new ChangeRefusedException(String.valueOf(e.getMessage()));
        }
    }

    /** Like {@link #applyChanges}, but first reads the namespace's record from the store. */
    public void refresh(NamespaceName name) throws IOException {
        state.namespaces().findLatest(name.value());
        managedPolicies.update();
    }

    /** Postpones serving a new managed namespace for as long as the condition, which must not block, holds. */
    public void deferNewNamespacesWhile(Predicate<NamespaceName> condition) {
        managedPolicies.deferNewWhile(condition);
    }

    @Override
    public void configure(GatewayConfig changed) {
        // The master key is read only at startup. A file without one may also lack the addresses that nodes need.
        if (issuing.isEmpty() || changed.get(Setting.MASTER_KEY).isPresent()) {
            config = changed;
        } else {
            config = new GatewayConfig(
                    changed.settings().with(Setting.PUBLIC_ADDRESSES, config.get(Setting.PUBLIC_ADDRESSES)),
                    changed.namespaces(),
                    changed.namespaceSettings());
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
        writer.shutdownNow();
    }
}
