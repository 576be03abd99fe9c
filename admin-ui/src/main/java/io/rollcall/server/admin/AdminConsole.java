package io.rollcall.server.admin;

import com.github.benmanes.caffeine.cache.Ticker;
import io.javalin.Javalin;
import io.javalin.router.Endpoint;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.server.access.https.ClientLimits;
import io.rollcall.server.access.https.HttpsConnector;
import io.rollcall.server.access.https.HttpsServer;
import io.rollcall.server.access.https.MisdirectedGrpcHandler;
import io.rollcall.server.access.https.MonitoringEndpoint;
import io.rollcall.server.access.https.PemIdentity;
import io.rollcall.server.access.https.SecurityHeaders;
import io.rollcall.server.admin.account.Account;
import io.rollcall.server.admin.account.AccountApi;
import io.rollcall.server.admin.account.AccountOperations;
import io.rollcall.server.admin.account.Accounts;
import io.rollcall.server.admin.account.AccountsPage;
import io.rollcall.server.admin.account.AdministratorReset;
import io.rollcall.server.admin.account.ApiTokens;
import io.rollcall.server.admin.account.ConfiguredToken;
import io.rollcall.server.admin.account.Creations;
import io.rollcall.server.admin.account.InitialPassword;
import io.rollcall.server.admin.account.OidcUserPage;
import io.rollcall.server.admin.account.OidcUsers;
import io.rollcall.server.admin.account.ResetRequest;
import io.rollcall.server.admin.account.RevokeTokenPage;
import io.rollcall.server.admin.account.TokenOperations;
import io.rollcall.server.admin.account.TokenOwners;
import io.rollcall.server.admin.account.TokenRevoker;
import io.rollcall.server.admin.account.TokenUses;
import io.rollcall.server.admin.account.TokensPage;
import io.rollcall.server.admin.auth.AccountPage;
import io.rollcall.server.admin.auth.ApiTokenAuthenticator;
import io.rollcall.server.admin.auth.AttemptCookies;
import io.rollcall.server.admin.auth.AuthFilter;
import io.rollcall.server.admin.auth.ConsoleCallers;
import io.rollcall.server.admin.auth.ConsoleOrigin;
import io.rollcall.server.admin.auth.FailFastStore;
import io.rollcall.server.admin.auth.FailureCounter;
import io.rollcall.server.admin.auth.OidcSignInPage;
import io.rollcall.server.admin.auth.Sessions;
import io.rollcall.server.admin.auth.SignInLimiter;
import io.rollcall.server.admin.auth.SignInPage;
import io.rollcall.server.admin.auth.oidc.GroupRoles;
import io.rollcall.server.admin.auth.oidc.OidcConfigReader;
import io.rollcall.server.admin.auth.oidc.OidcSettings;
import io.rollcall.server.admin.event.EventApi;
import io.rollcall.server.admin.event.EventsPage;
import io.rollcall.server.admin.gateway.DismissGatewayPage;
import io.rollcall.server.admin.gateway.GatewaysApi;
import io.rollcall.server.admin.gateway.GatewaysPage;
import io.rollcall.server.admin.incident.IncidentApi;
import io.rollcall.server.admin.incident.MuteApi;
import io.rollcall.server.admin.incident.MutePages;
import io.rollcall.server.admin.jointoken.JoinTokenApi;
import io.rollcall.server.admin.jointoken.JoinTokensPage;
import io.rollcall.server.admin.jointoken.RevokeJoinTokenPage;
import io.rollcall.server.admin.jointoken.connect.ConnectPage;
import io.rollcall.server.admin.namespace.CreateNamespacePage;
import io.rollcall.server.admin.namespace.DeleteNamespacePage;
import io.rollcall.server.admin.namespace.NamespaceApi;
import io.rollcall.server.admin.namespace.NamespaceChangeApi;
import io.rollcall.server.admin.namespace.NamespacePage;
import io.rollcall.server.admin.namespace.NamespaceSettingsPage;
import io.rollcall.server.admin.namespace.NamespacesPage;
import io.rollcall.server.admin.namespace.RecoveryPages;
import io.rollcall.server.admin.namespace.RotateCaPage;
import io.rollcall.server.admin.namespace.SearchPage;
import io.rollcall.server.admin.namespace.TrustPages;
import io.rollcall.server.admin.node.NodeActionPages;
import io.rollcall.server.admin.node.NodeActions;
import io.rollcall.server.admin.node.NodeApi;
import io.rollcall.server.admin.node.NodePage;
import io.rollcall.server.admin.overview.OverviewPage;
import io.rollcall.server.admin.run.RunApi;
import io.rollcall.server.admin.security.BlockPages;
import io.rollcall.server.admin.security.SecurityApi;
import io.rollcall.server.admin.security.SecurityPage;
import io.rollcall.server.admin.team.RoleHolders;
import io.rollcall.server.admin.team.TeamApi;
import io.rollcall.server.admin.team.TeamOperations;
import io.rollcall.server.admin.team.TeamPages;
import io.rollcall.server.admin.view.ConsoleAddress;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.web.ActionPage;
import io.rollcall.server.admin.web.Assets;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.ErrorPages;
import io.rollcall.server.admin.web.FormSubmissions;
import io.rollcall.server.admin.web.MalformedRequests;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.StaleStateFilter;
import io.rollcall.server.admin.web.Subjects;
import io.rollcall.server.admin.web.json.OpenApiDocument;
import io.rollcall.server.admin.web.live.ChangeBroadcaster;
import io.rollcall.server.admin.web.live.EventStreams;
import io.rollcall.server.admin.web.live.LiveTimings;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.store.records.RecordStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * The gateway's web console, served only over HTTPS.
 *
 * <pre>
 *  requests:  browser ──TLS, HTTP/2──► security headers ─► authentication ─► page or API ─reads─► AdminFacade
 *  updates:   ConsoleChanges ──"namespace changed"──► ChangeBroadcaster ──server-sent event──► browser, which refreshes
 * </pre>
 *
 * <p>The console holds no gateway state: every page is rendered from what {@link AdminFacade} currently returns.
 * Thread-safe.
 */
public final class AdminConsole implements AutoCloseable {
    private static final int MAX_BODY_BYTES = 16 * 1024;
    private static final long RESET_POLL_MILLIS = 500;

    private final GatewayConfig settings;
    private final Accounts accounts;
    private final ApiTokens tokens;
    private final Sessions sessions;
    private final AdminFacade.Factory facades;
    private final ConsoleAudit audit;
    private final Clock clock;
    private final AdministratorReset reset;
    private final ChangeBroadcaster broadcaster;
    private final Javalin server;
    private final HttpsServer https;
    private Optional<String> importedToken = Optional.empty();

    /** A password reset waits for the store, so it cannot run on the gateway's shared timer. */
    private final SharedTimer resets = new SharedTimer("console-reset");

    /**
     * The console's intervals and time sources.
     *
     * @param ticker the time source for rate limits and for the intervals between server-sent events
     * @param clock determines when sessions and API tokens expire
     */
    public record Timing(LiveTimings live, Ticker ticker, Clock clock) {
        public static Timing defaults() {
            return new Timing(LiveTimings.defaults(), Ticker.systemTicker(), Clock.systemUTC());
        }
    }

    /** Creates the gateway's endpoints that share the console's port, such as the probes and the metrics. */
    @FunctionalInterface
    interface Monitoring {
        /** @param apiTokens verifies the console's API tokens, for an endpoint that accepts them */
        List<MonitoringEndpoint> endpoints(ApiTokenAuthenticator apiTokens) throws IOException;
    }

    /**
     * Creates the console, and the first administrator account if there are no accounts.
     *
     * @throws IOException if the store or the files in the data directory cannot be used
     */
    AdminConsole(
            GatewayConfig settings,
            Tenants tenants,
            SslContextFactory.Server tls,
            RecordStore store,
            boolean isClustered,
            Freshness freshness,
            AdminFacade.Factory facades,
            ConsoleAudit audit,
            Monitoring monitoring,
            Timing timing)
            throws IOException {
        this.settings = settings;
        Ticker ticker = timing.ticker();
        this.facades = facades;
        this.audit = audit;
        clock = timing.clock();
        Optional<OidcSettings> provider = OidcConfigReader.of(settings);
        GroupRoles.TeamRoles teamRoles = facades.forRoles(RoleBindings.everywhere(Role.VIEWER))::teamRole;
        SecureRandom random = new SecureRandom();
        https = HttpsServer.ofConsole(settings, tls);
        Assets assets = new Assets();
        OpenApiDocument openApi = new OpenApiDocument();
        accounts = new Accounts(
                store,
                settings.get(Setting.DATA_DIR),
                https.host(),
                InitialPassword.of(settings),
                tenants,
                random,
                clock);
        reset = new AdministratorReset(new ResetRequest(settings.get(Setting.DATA_DIR)), accounts, audit);
        reset.poll();
        String oidcVersion = provider.map(OidcSettings::version).orElse("");
        RecordStore failFast = new FailFastStore(store, freshness);
        TokenOwners owners =
                new TokenOwners(accounts, oidcVersion, facades.forRoles(RoleBindings.NONE)::withoutDeletedTeams);
        tokens = new ApiTokens(store, owners, new TokenUses(failFast), random, clock);
        importToken(settings);
        ApiTokenAuthenticator tokenAuthenticator = new ApiTokenAuthenticator(tokens, facades, freshness, audit, ticker);
        List<MonitoringEndpoint> endpoints = monitoring.endpoints(tokenAuthenticator);
        sessions = new Sessions(failFast, accounts, oidcVersion, tenants, random, clock);
        ConsoleOrigin origin = new ConsoleOrigin(settings.get(Setting.CONSOLE_URL));
        Optional<AttemptCookies> attempts =
                provider.isPresent() ? Optional.of(new AttemptCookies(store, random, clock)) : Optional.empty();
        broadcaster = new ChangeBroadcaster(freshness, tenants, timing.live(), ticker);
        Subjects subjects = new Subjects(accounts::idOf);
        Pages pages = new Pages(
                assets, subjects, freshness, isClustered, timing.live().pingInterval(), broadcaster::tick);
        AuditedActions actions = new AuditedActions(audit, ticker);
        NodeActions nodeActions = new NodeActions(actions, ticker, clock);
        Creations creations = new Creations(accounts, tokens, clock);
        AccountOperations accountOperations = new AccountOperations(accounts, creations, actions);
        OidcUsers oidcUsers = new OidcUsers(sessions, creations, actions);
        TokenRevoker revoker = new TokenRevoker(tokens, creations, oidcUsers, actions);
        TokenOperations tokenOperations = new TokenOperations(tokens, sessions, actions, clock);
        TeamOperations teams = new TeamOperations(new RoleHolders(accounts, tokens, settings.get(Setting.OIDC_ROLES)));
        ActionPage action = new ActionPage(pages, actions);

        ConsoleCallers callers = new ConsoleCallers(sessions, tokens, endpoints, tenants);
        server = Javalin.create(config -> {
            https.configure(config, MAX_BODY_BYTES, callers, ClientLimits.defaults(), Ticker.systemTicker());
            config.jetty.modifyServer(jetty -> jetty.insertHandler(new MisdirectedGrpcHandler(
                    () -> facades.forRoles(RoleBindings.NONE).gateway().address())));

            SecurityHeaders.register(config.routes);
            Pages.markRefreshes(config.routes);
            MalformedRequests.register(config.routes);
            new StaleStateFilter(freshness, pages, endpoints).register(config.routes);
            new AuthFilter(sessions, tokenAuthenticator, facades, audit, origin, pathsWithoutSession(endpoints))
                    .register(config.routes);
            new FormSubmissions(pages).register(config.routes);
            subjects.register(config.routes);
            assets.register(config.routes);
            new SignInPage(accounts, sessions, new SignInLimiter(ticker), pages, audit, provider.isPresent())
                    .register(config.routes);
            provider.map(oidc -> new OidcSignInPage(
                            oidc, teamRoles, origin, attempts.orElseThrow(), sessions, pages, audit, ticker))
                    .ifPresent(page -> page.register(config.routes));
            new AccountPage(accounts, creations, sessions, FailureCounter.forPasswords(ticker), pages, audit, actions)
                    .register(config.routes);
            new AccountsPage(accountOperations, oidcUsers, pages, clock).register(config.routes);
            new OidcUserPage(oidcUsers, pages).register(config.routes);
            new RevokeTokenPage(revoker, pages).register(config.routes);
            new TokensPage(tokenOperations, pages, settings, clock).register(config.routes);
            new OverviewPage(pages, clock).register(config.routes);
            new NamespacesPage(pages).register(config.routes);
            new SearchPage(pages).register(config.routes);
            new NamespacePage(pages, clock).register(config.routes);
            new NodePage(pages, isClustered, clock).register(config.routes);
            new JoinTokensPage(pages, clock).register(config.routes);
            new RevokeJoinTokenPage(action).register(config.routes);
            new RotateCaPage(action, clock).register(config.routes);
            new CreateNamespacePage(pages, actions).register(config.routes);
            new TrustPages(pages, actions).register(config.routes);
            new NodeActionPages(action, nodeActions).register(config.routes);
            new RecoveryPages(action).register(config.routes);
            new MutePages(action).register(config.routes);
            new DeleteNamespacePage(action).register(config.routes);
            new TeamPages(teams, action).register(config.routes);
            new BlockPages(action).register(config.routes);
            new NamespaceSettingsPage(pages, actions, clock).register(config.routes);
            new EventsPage(pages, clock).register(config.routes);
            new SecurityPage(pages, clock).register(config.routes);
            new ConnectPage(pages, actions, clock).register(config.routes);
            if (isClustered) {
                new GatewaysPage(pages, clock).register(config.routes);
                new DismissGatewayPage(action).register(config.routes);
                new GatewaysApi(actions).register(config.routes);
            }
            new NamespaceApi(clock).register(config.routes);
            new NamespaceChangeApi(actions, clock).register(config.routes);
            new TeamApi(teams, actions).register(config.routes);

            new JoinTokenApi(actions, clock).register(config.routes);
            new NodeApi(nodeActions).register(config.routes);
            new EventApi().register(config.routes);
            new IncidentApi().register(config.routes);
            new RunApi().register(config.routes);
            new SecurityApi(actions).register(config.routes);
            new AccountApi(accountOperations, oidcUsers, tokenOperations, revoker, actions).register(config.routes);
            new MuteApi(actions).register(config.routes);
            openApi.register(config.routes);
            endpoints.forEach(endpoint -> endpoint.register(config.routes));
            new EventStreams(broadcaster).register(config.routes);
            new ErrorPages(pages).register(config.routes);
        });
    }

    /**
     * Stores the API token whose hash is in {@code admin-token-sha256}. This method blocks while it accesses the store.
     * It returns immediately if the hash has not changed since the last successful call.
     */
    void importToken(GatewayConfig config) throws IOException {
        Optional<String> hash = config.get(Setting.ADMIN_TOKEN_SHA256);
        if (hash.isPresent() && !hash.equals(importedToken)) {
            ConfiguredToken.importOnce(hash.get(), tokens, audit, clock.instant());
            importedToken = hash;
        }
    }

    ApiTokens tokens() {
        return tokens;
    }

    /** Opens the port. If that fails, closes the console. */
    void start() throws IOException {
        try {
            server.start();
            resets.scheduleWithFixedDelay(reset::poll, RESET_POLL_MILLIS, RESET_POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RuntimeException e) {
            try (this) { // A failure to close must not hide the first failure.
                throw https.cannotListen("the console", "--console-port", e);
            }
        } catch (Error e) {
            try (this) {
                throw e;
            }
        }
    }

    private static Set<String> pathsWithoutSession(List<MonitoringEndpoint> endpoints) {
        return Stream.concat(
                        OidcSignInPage.PATHS.stream(),
                        endpoints.stream().flatMap(endpoint -> endpoint.paths().stream()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the port on which the console listens. */
    public int port() {
        return server.port();
    }

    /** Returns all routes and filters, so that tests can check each of them. */
    public Stream<Endpoint> endpoints() {
        return server.unsafe.internalRouter.allHttpHandlers().stream().map(handler -> handler.endpoint);
    }

    /**
     * Returns the console's URL, with the port on which the console itself listens. If the gateway listens on a
     * wildcard address, which a browser cannot open, the URL names the gateway's public host instead.
     */
    public String url() {
        String host = settings.get(Setting.HOST);
        return "https://"
                + HostPort.text(Host.isWildcard(host) ? settings.publicAddress().host() : host, port());
    }

    /**
     * Returns the address at which browsers reach the console, and whether they receive the gateway's own certificate
     * there.
     *
     * <p>If {@code console-url} is set, it may name a proxy that presents its own certificate. There are only two
     * addresses at which the gateway itself is known to terminate TLS. One is the console's own port. The other is the
     * address to which nodes connect, because any proxy at that address has to pass TLS through.
     *
     * @param nodes the address at which nodes reach the gateway
     * @param hasConsoleCertificate tests whether a client that connects to the given host name receives the separately
     *     configured {@code console-certificate}
     */
    ConsoleAddress externalAddress(HostPort nodes, Predicate<String> hasConsoleCertificate) {
        String own = HostPort.text(nodes.host(), port());
        String authority =
                settings.get(Setting.CONSOLE_URL).map(URI::getAuthority).orElse(own);
        boolean reachesGateway = Stream.of(own, nodes.toString())
                .anyMatch(known -> known.equalsIgnoreCase(authority) || known.equalsIgnoreCase(authority + ":443"));
        return new ConsoleAddress(authority, reachesGateway && !hasConsoleCertificate.test(nodes.host()));
    }

    /**
     * Replaces the console's server certificate for new connections. Open connections are not affected.
     *
     * @throws IOException if the certificate cannot be used; the previous certificate then stays active
     */
    public void reloadCertificate(Path certificateChain, Path privateKey) throws IOException {
        HttpsConnector.reload(https.tls(), PemIdentity.read(certificateChain, privateKey));
    }

    /**
     * Returns the file that holds the password generated for the first administrator account, or empty once that
     * password has been changed.
     */
    public Optional<Path> passwordFile() {
        return accounts.passwordFile();
    }

    ChangeBroadcaster broadcaster() {
        return broadcaster;
    }

    /**
     * Returns whether a user or API token has the operator role in the namespace. This is checked when another gateway
     * forwards an action from its console.
     *
     * <p>The result is always true for an OIDC user. That user's roles are stored only in the browser session, which
     * the forwarding gateway has already checked.
     */
    public boolean mayOperate(String user, String namespace) {
        return (Sessions.isOidcUser(user) && !CallerNames.isOwnedToken(user))
                || accounts.find(user)
                        .map(Account::access)
                        .or(() -> tokens.accessOf(user))
                        .filter(access -> facades.forRoles(access).access().allows(Role.OPERATOR, namespace))
                        .isPresent();
    }

    /**
     * Removes the roles that accounts, API tokens and sessions have in a deleted namespace.
     *
     * @param conditions the conditions that must hold in the store for each of this method's writes to succeed
     */
    public void removeRoles(String namespace, List<RecordStore.Change> conditions) throws IOException {
        accounts.removeRoles(namespace, conditions);
        // Remove the role from sessions before tokens. In the opposite order, an OIDC user could copy the role from an
        // open session into a new token after the tokens had been cleaned up.
        sessions.removeRoles(namespace, conditions);
        tokens.removeRoles(namespace, conditions);
    }

    /** Closes all event streams and stops listening. Idempotent. */
    @Override
    public void close() {
        resets.shutdown();
        broadcaster.close();
        server.stop();
    }
}
