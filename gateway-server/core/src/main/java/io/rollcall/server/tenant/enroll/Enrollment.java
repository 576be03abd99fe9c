package io.rollcall.server.tenant.enroll;

import com.google.common.util.concurrent.AtomicLongMap;
import com.google.common.util.concurrent.Striped;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.config.PublicAddress;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.reload.WatchedFiles;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.tenant.authority.Authorities;
import io.rollcall.server.tenant.authority.MasterKey;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.identity.Identities;
import io.rollcall.server.tenant.identity.Uptime;
import io.rollcall.server.tenant.namespace.NamespaceUpdater;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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

    private final Optional<Issuing> issuing;
    private final Optional<ServerChainGuard> chainGuard;
    private final Optional<Uptime> uptime;
    private final IdentityCollector collector;
    private final RevokedNodes revokedNodes;
    private final AtomicLongMap<String> counts = AtomicLongMap.create();

    /** Runs the background writes, which may wait for the store. */
    private final SharedTimer writer = new SharedTimer("enrollment-records");

    private volatile GatewayConfig config;

    /** The parts that need a master key. */
    public record Issuing(Enroller enroller, PublicEndpoint endpoint, Rollout rollout) {}

    /** @throws IOException if the store or the server certificate cannot be read */
    public Enrollment(
            BasePart base,
            EnrollmentState state,
            NamespaceUpdater namespaces,
            Freshness freshness,
            NamespaceQuotas quotas,
            Audit audit,
            ReloadReports reports)
            throws IOException {
        this.state = state;
        config = base.config();
        Clock clock = base.clock();
        Supplier<IdentityConfig> identity = () -> config.identity();
        Optional<Authorities> authorities = state.namespaces().authorities();
        Identities identities = state.identities();
        uptime = authorities.isEmpty() ? Optional.empty() : Optional.of(new Uptime(state.damaged(), identities, clock));
        EnrollmentLimits limits = new EnrollmentLimits(quotas::of, base.tenants(), base.ticker());
        EnrollmentAudit enrollmentAudit = new EnrollmentAudit(audit, identity, counts, clock);
        collector = new IdentityCollector(state, limits, enrollmentAudit, clock, base.ticker());
        revokedNodes = new RevokedNodes(state, collector, clock);
        issuing = authorities.map(keys -> {
            PublicEndpoint endpoint = new PublicEndpoint(() -> config, reports);
            Rollout rollout = new Rollout(state, endpoint, limits, freshness, clock);
            Enroller enroller = new Enroller(
                    state,
                    new TokenEnrollment(
                            state.tokens(),
                            identities,
                            collector,
                            limits,
                            enrollmentAudit,
                            clock,
                            Striped.lock(LOCK_STRIPES)),
                    new PodEnrollment(
                            namespaces.kubernetesKeys(),
                            this::trustDomain,
                            identities,
                            collector,
                            limits,
                            enrollmentAudit,
                            clock),
                    new CredentialIssuer(keys, state.renewals(), rollout, identity, new SecureRandom(), clock),
                    limits,
                    enrollmentAudit,
                    namespaces.served()::isServed,
                    freshness,
                    clock);
            return new Issuing(enroller, endpoint, rollout);
        });
        chainGuard = issuing.map(parts -> new ServerChainGuard(state.damaged(), state, parts.endpoint(), clock));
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

    /** Starts the periodic writes to the store. Call this method once the registry and the ports are open. */
    public void start(int nodePort, int enrollPort) {
        issuing.ifPresent(parts -> parts.endpoint().listeningOn(nodePort, enrollPort));
        writer.scheduleWithFixedDelay(this::flush, 1, 1, TimeUnit.SECONDS);
        writer.scheduleWithFixedDelay(this::maintain, PRUNE_INTERVAL_SECONDS, PRUNE_INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    /** Performs the periodic writes and deletions now. Blocks while it writes to the store. */
    public void maintain() {
        // A timer also calls this method. Without the lock, a direct call could conflict with the timer's call, and
        // return while that call is still writing to the store.
        synchronized (writer) {
            collector.sweep();
            revokedNodes.sweep();
            uptime.ifPresent(Uptime::update);
            flush();
            state.prune();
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
                    changed.explicitTimeouts(),
                    changed.directory());
        }
    }

    @Override
    public List<WatchedFiles> files() {
        return issuing.stream().map(parts -> parts.endpoint().file()).toList();
    }

    @Override
    public void close() {

        writer.shutdownNow();
    }
}
