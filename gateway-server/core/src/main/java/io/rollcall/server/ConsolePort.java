package io.rollcall.server;

import io.rollcall.adminui.AdminConsole;
import io.rollcall.adminui.ConsoleReports.GatewayClusterView;
import io.rollcall.net.HostPort;
import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.cluster.ClusterCoordinator;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.console.ConsoleThreads;
import io.rollcall.server.console.GatewayReports;
import io.rollcall.server.console.HeartbeatRecorder;
import io.rollcall.server.console.NodeViews;
import io.rollcall.server.console.OidcConfigReader;
import io.rollcall.server.console.OverviewConsole;
import io.rollcall.server.console.QuotaUsage;
import io.rollcall.server.console.RegistryActions;
import io.rollcall.server.console.RegistryConsole;
import io.rollcall.server.ops.health.HealthProbes;
import io.rollcall.server.ops.metrics.MetricsEndpoint;
import io.rollcall.server.ops.metrics.ScrapeToken;
import io.rollcall.server.registry.Node;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Serves the web console and the metrics endpoint. The constructor opens the port. */
final class ConsolePort {
    final ConsoleThreads threads = new ConsoleThreads();
    final AdminConsole console;
    final Optional<URI> externalUrl;

    /** @param actions the registry operations that administrators can run from the console */
    ConsolePort(
            GatewayConfig config,
            CoreComponents core,
            IdentityComponents identity,
            RegistryComponents parts,
            RegistryActions actions,
            XdsApi xds,
            NodePort nodes,
            Closer closer)
            throws IOException {
        HeartbeatRecorder heartbeats = new HeartbeatRecorder(
                parts.leases,
                (namespace, node) -> parts.registry
                        .find(namespace)
                        .flatMap(found -> found.state().node(node))
                        .map(Node::session)
                        .orElse(null),
                core.ticker,
                core.clock);
        core.threads.repeat(new SharedExecutors.PeriodicTask(heartbeats::poll, HeartbeatRecorder.PERIOD));
        NodeViews views = new NodeViews(parts.leases, parts.claims, core.clock);
        GatewayReports reports = new GatewayReports(
                parts.registry,
                views,
                config.settings().leases(),
                heartbeats,
                new QuotaUsage(
                        identity.quotas,
                        identity.overrides,
                        identity.connections::count,
                        parts.feed::watchers,
                        nodes.admission::usage),
                new GatewayReports.Credentials(identity.connections, identity.policies, nodes.endpoint::certificates),
                xds,
                core.audit,
                () -> core.cluster.map(ClusterCoordinator::status).orElse(GatewayClusterView.NONE));
        String host = config.get(Setting.HOST);
        // If the configured port is 0 (any free port), this variable is set to the actual port after the console has
        // started.
        AtomicInteger port = new AtomicInteger(config.get(Setting.CONSOLE_PORT));
        externalUrl = config.get(Setting.CONSOLE_URL);
        RegistryConsole view = new RegistryConsole(
                parts.registry,
                views,
                reports,
                actions,
                identity.admission,
                parts.sweeper::massFailure,
                config.settings().leases(),
                core.changes,
                core.alarms,
                new OverviewConsole(parts.registry, parts.lastHour, nodes.endpoint::certificateExpiry),
                new RegistryConsole.Addresses(
                        () -> HostPort.text(host, nodes.endpoint.port()),
                        () -> externalUrl.map(URI::getAuthority).orElseGet(() -> HostPort.text(host, port.get()))),
                core.clock);
        console = closer.register(AdminConsole.start(
                new AdminConsole.Settings(
                        host,
                        port.get(),
                        config.balancersOf("console"),
                        config.get(Setting.TLS_CERTIFICATE),
                        config.get(Setting.TLS_KEY),
                        config.get(Setting.DATA_DIR),
                        externalUrl,
                        OidcConfigReader.of(config),
                        config.isShared()),
                core.consoleStore,
                view,
                core.audit.console(),
                threads,
                apiTokens -> List.of(
                        new HealthProbes(
                                core.serving::isLive,
                                () -> core.serving.isServing()
                                        && !core.isIsolated()
                                        && parts.registry.storeHealth().isWritable()),
                        new MetricsEndpoint(
                                nodes.metrics::scrape,
                                ScrapeToken.open(
                                        config.get(Setting.DATA_DIR),
                                        apiTokens::isValidForAllNamespaces,
                                        new SecureRandom()),
                                apiTokens::recordFailure))));
        port.set(console.port());
    }
}
