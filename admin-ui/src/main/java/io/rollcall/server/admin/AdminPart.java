package io.rollcall.server.admin;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.access.AccessPart;
import io.rollcall.server.access.https.ConsoleTls;
import io.rollcall.server.admin.account.ApiToken;
import io.rollcall.server.admin.account.ApiTokens;
import io.rollcall.server.admin.account.InitialPassword;
import io.rollcall.server.admin.auth.ApiTokenAuthenticator;
import io.rollcall.server.admin.auth.oidc.OidcConfigReader;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.backend.ConsoleChanges;
import io.rollcall.server.admin.backend.NodeViews;
import io.rollcall.server.admin.backend.QuotaUsage;
import io.rollcall.server.admin.backend.RegistryActions;
import io.rollcall.server.admin.backend.advice.NamespaceIssues;
import io.rollcall.server.admin.backend.advice.NodeDiagnoser;
import io.rollcall.server.admin.backend.events.AuditEvents;
import io.rollcall.server.admin.backend.events.ReplicatedEvents;
import io.rollcall.server.admin.backend.history.LastHour;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.api.ApiPart;
import io.rollcall.server.api.health.HealthProbes;
import io.rollcall.server.api.metrics.ConfiguredScrapeToken;
import io.rollcall.server.api.metrics.MetricsEndpoint;
import io.rollcall.server.api.metrics.NamespaceSeries;
import io.rollcall.server.api.metrics.ScrapeToken;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.reload.WatchedFiles;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.cluster.ClusterPart;
import io.rollcall.server.cluster.forward.ActionHandler;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RegistryPart;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.TenantPart;
import io.rollcall.server.tenant.deletion.DeletionService;
import io.rollcall.server.tenant.incident.IncidentRecorder;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.run.RunRecorder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates the console and the administration API, and serves them with the probes and metrics on the console port. */
public final class AdminPart implements Reloadable, AutoCloseable {
    private final GatewayConfig config;
    private final Optional<ConfiguredScrapeToken> metricsToken;
    private final RegistryActions actions;
    private final AdminFacade.Factory facades;
    private final ConsoleTls tls;
    private final AdminConsole console;

    /**
     * The registry listeners that keep the console up to date. They are created before {@link AdminPart} to avoid a
     * circular dependency: the registry needs its listeners in order to open, but {@code AdminPart} needs a registry
     * that is already open.
     */
    public record Listeners(
            ConsoleChanges changes,
            LastHour lastHour,
            ReplicatedEvents events,
            IncidentRecorder incidents,
            RunRecorder runs) {
        public Listeners(BasePart base, ConsoleChanges changes, Cluster cluster, TenantPart tenants) {
            this(
                    changes,
                    new LastHour(base.clock()),
                    new ReplicatedEvents(cluster.audit(), cluster::status, changes::reported, base.clock()),
                    new IncidentRecorder(base, cluster, tenants.incidents(), tenants.observedTime(), tenants.mutes()),
                    new RunRecorder(base, tenants.runs()));
        }

        /**
         * Returns the listeners in the order of notification. {@code changes} makes open pages refresh, so it comes
         * last, when the history and the events already contain the change.
         */
        public List<RegistryListener> all() {
            return List.of(lastHour, events, incidents, runs, changes);
        }
    }

    /**
     * Opens the console port.
     *
     * @param sampleInterval the time between two samples of {@link LastHour}
     * @throws IOException if the address cannot be bound, or a file or the store cannot be used
     */
    public AdminPart(
            BasePart base,
            RegistryPart nodes,
            AccessPart access,
            ClusterPart gateways,
            TenantPart tenants,
            DeletionService deletion,
            ApiPart api,
            Listeners listeners,
            AdminConsole.Timing timing,
            Duration sampleInterval)
            throws IOException {
        config = base.config();
        Registry registry = nodes.registry();
        Clock clock = base.clock();
        Audit audit = gateways.cluster().audit();
        Optional<Path> tokenFile = config.get(Setting.METRICS_TOKEN_FILE);
        metricsToken = tokenFile.isPresent()
                ? Optional.of(new ConfiguredScrapeToken(tokenFile.get(), gateways.reports()))
                : Optional.empty();

        listeners.events().checkOwners();
        base.threads().repeat(listeners.events()::checkOwners, ReplicatedEvents.OWNER_CHECK_INTERVAL);
        base.threads()
                .repeat(() -> listeners.lastHour().sample(api.metrics.handlingTimes()::p99Micros), sampleInterval);

        NodeViews views = new NodeViews(
                nodes.leases(),
                nodes.leaseSettings(),
                nodes.claims(),
                access.connections(),
                access.nodeCredentials(),
                tenants.quotas()::bootstrapPolicy,
                clock);
        NodeDiagnoser diagnoser = new NodeDiagnoser(views, audit.lastRefusals(), tenants.state(), tenants.blocklist());
        NamespaceIssues issues = new NamespaceIssues(registry.storeHealth(), base.alarms(), diagnoser);
        base.lifecycle().register(listeners.incidents()).start(registry, issues::causesOf);
        base.lifecycle().register(listeners.runs()).start(nodes);
        actions = new RegistryActions(
                registry,
                gateways.forwarding(),
                gateways.forwarding().noOwnerRetry(),
                access.policies()::hasNoEnrolledKey,
                clock);
        tls = new ConsoleTls(config, gateways.reports(), clock);
        facades = AdminFacade.Factory.of(new Backend(
                registry,
                api.readiness,
                gateways.cluster(),
                tenants,
                deletion.deleter(),
                api.nodePort.endpoint(),
                api.xds,
                audit,
                base.alarms(),
                actions,
                views,
                diagnoser,
                issues,
                new QuotaUsage(
                        tenants.quotas(),
                        tenants.enrollment().collector(),
                        access.connections()::count,
                        nodes.feed()::watchers,
                        api.nodePort.admission()::usage),
                new AuditEvents(
                        audit,
                        listeners.events(),
                        name -> tenants.namespaces().find(name).map(NamespaceRecord::id),
                        diagnoser.names()),
                listeners.lastHour(),
                listeners.runs(),
                Caffeine.newBuilder().weakKeys().build(),
                new Object(),
                () -> console()
                        .externalAddress(
                                tenants.enrollment()
                                        .publicAddress()
                                        .withDefaultPort(api.nodePort.endpoint().port()),
                                tls::presentsConsoleCertificate),
                config.get(Setting.DATA_DIR).toAbsolutePath().normalize(),
                clock.instant(),
                clock));

        console = new AdminConsole(
                config,
                base.tenants(),
                tls.factory(),
                gateways.records(),
                gateways.cluster().status().isPresent(),
                registry.freshness(),
                facades,
                new ConsoleAudit(audit, clock),
                apiTokens -> List.of(
                        new HealthProbes(
                                api.readiness::isLive, api.readiness::isReady, api.readiness::servesStaleReads),
                        metricsEndpoint(api, tenants, gateways.records(), apiTokens, timing.ticker())),
                timing);
        listeners.changes().onChange(console.broadcaster()::changed);
        console.start();
        base.threads().repeat(() -> reportExpiry(console.tokens(), base.alarms()), Duration.ofSeconds(1));
        base.watchdog().watch(console.broadcaster().threadHeartbeat());
    }

    /**
     * Raises an alarm while an API token that belongs to the gateway itself is about to expire, and clears the alarm
     * when there is no such token. Personal and team tokens raise no alarm, because their owners are responsible for
     * them. Never blocks.
     */
    private static void reportExpiry(ApiTokens tokens, Alarms alarms) {
        Optional<ApiToken> next = tokens.list(token -> token.owner().isGateway() && tokens.expiresSoon(token)).stream()
                .map(ApiTokens.Listed::token)
                .min(Comparator.comparing(ApiToken::end));
        alarms.raiseIf(
                next.isPresent(),
                Alarm.AlarmType.API_TOKENS,
                next.map(token -> "the API token " + token.name() + " expires on "
                                + token.end().truncatedTo(ChronoUnit.SECONDS))
                        .orElse(""),
                "the programs that use it will then be refused",
                "repeat the command that created it, or create a new token on the Tokens page and revoke this one while"
                        + " keeping its credentials; for the admin.json from 'init', run"
                        + " 'rollcall-gateway reset-admin-token'");
    }

    private MetricsEndpoint metricsEndpoint(
            ApiPart api, TenantPart tenants, RecordStore store, ApiTokenAuthenticator apiTokens, Ticker ticker)
            throws IOException {
        Supplier<String> all = api.metrics::scrape;
        NamespaceSeries series = new NamespaceSeries(
                all,
                () -> tenants.namespaces().all().stream()
                        .filter(NamespaceRecord::isServed)
                        .collect(Collectors.toMap(NamespaceRecord::name, NamespaceRecord::id)),
                ticker);
        Function<RoleBindings, Supplier<String>> permitted =
                access -> access.canViewAll() ? series::scrapeAll : () -> series.scrape(access::canView);
        ScrapeToken token = metricsToken.isPresent()
                ? metricsToken.get().scrapeToken()
                : ScrapeToken.open(config.get(Setting.DATA_DIR), store, new SecureRandom());
        return new MetricsEndpoint(
                all, token, secret -> apiTokens.accessOf(secret).map(permitted), apiTokens::recordFailure);
    }

    /**
     * Checks that the OIDC settings, the first administrator's password and the metrics token in this configuration can
     * be loaded, and adds any errors to {@code problems}. Opens no network connection.
     */
    public static void checkCredentials(GatewayConfig config, Problems problems) {
        OidcConfigReader.check(config, problems);
        problems.check(() -> InitialPassword.of(config));
        config.get(Setting.METRICS_TOKEN_FILE)
                .ifPresentOrElse(
                        file -> problems.check(() -> ConfiguredScrapeToken.read(file)),
                        () -> problems.check(() -> ScrapeToken.check(config.get(Setting.DATA_DIR))));
    }

    public AdminConsole console() {
        return console;
    }

    /** Returns the handler of the actions that other gateways forward from their consoles. */
    public ActionHandler forwardedActions() {
        return actions.forwarded(console::mayOperate);
    }

    @Override
    public void configure(GatewayConfig changed) {
        tls.configure(changed);
        try {
            console.importToken(changed);
        } catch (IOException e) {
            // The code that reloads the configuration turns this exception into an alarm, and retries the reload.
            throw new IllegalArgumentException("admin-token-sha256: cannot store the token: " + e.getMessage(), e);
        }
    }

    @Override
    public List<WatchedFiles> files() {
        return Stream.concat(tls.files().stream(), metricsToken.stream().map(ConfiguredScrapeToken::files))
                .toList();
    }

    @Override
    public void close() {
        console.close();
    }
}
