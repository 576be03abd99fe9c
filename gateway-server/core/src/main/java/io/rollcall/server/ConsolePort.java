package io.rollcall.server;

import io.rollcall.adminui.AdminConsole;
import io.rollcall.adminui.ConsoleReports.SharedStore;
import io.rollcall.net.HostPort;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.console.ConsoleThreads;
import io.rollcall.server.console.GatewayReports;
import io.rollcall.server.console.HeartbeatRecorder;
import io.rollcall.server.console.NodeViews;
import io.rollcall.server.console.OverviewConsole;
import io.rollcall.server.console.QuotaUsage;
import io.rollcall.server.console.RegistryActions;
import io.rollcall.server.console.RegistryConsole;
import io.rollcall.server.mesh.MeshFace;
import io.rollcall.server.registry.Node;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/** Serves browsers and scrapers of metrics. Opens its port when constructed. */
final class ConsolePort {
    final ConsoleThreads threads = new ConsoleThreads();
    final AdminConsole console;

    /** @param actions what administrators do to the registry */
    ConsolePort(
            GatewayConfig config,
            Foundation base,
            Identification callers,
            RegistryParts parts,
            RegistryActions actions,
            MeshFace mesh,
            NodesPort nodes,
            Closer closer)
            throws IOException {
        HeartbeatRecorder heartbeats = new HeartbeatRecorder(
                parts.leases,
                (namespace, node) -> parts.registry
                        .find(namespace)
                        .flatMap(found -> found.state().node(node))
                        .map(Node::session)
                        .orElse(null),
                base.ticker,
                base.clock);
        base.threads.repeat(new Threads.Repeated(heartbeats::look, HeartbeatRecorder.PERIOD));
        NodeViews views = new NodeViews(parts.leases, parts.claims, base.clock);
        GatewayReports reports = new GatewayReports(
                parts.registry,
                views,
                config.settings(),
                heartbeats,
                new QuotaUsage(
                        callers.quotas,
                        callers.overrides,
                        callers.connections::count,
                        parts.feed::watchers,
                        nodes.admission::use),
                new GatewayReports.Credentials(callers.connections, callers.policies, nodes.endpoint::certificates),
                mesh,
                base.audit,
                () -> base.cluster.map(Cluster::shown).orElse(SharedStore.NONE));
        String host = config.get(Setting.HOST);
        AtomicInteger port = new AtomicInteger(config.get(Setting.CONSOLE_PORT)); // if it is 0, known once it is open
        RegistryConsole view = new RegistryConsole(
                parts.registry,
                views,
                reports,
                actions,
                callers.admission,
                parts.sweeper::massSilence,
                config.settings(),
                base.changes,
                base.alarms,
                new OverviewConsole(parts.registry, parts.lastHour, nodes.endpoint::certificateEnd),
                nodes.metrics::scrape,
                new RegistryConsole.Addresses(
                        () -> HostPort.text(host, nodes.endpoint.port()), () -> HostPort.text(host, port.get())),
                new RegistryConsole.ProcessHealth(
                        base.serving::isLive, () -> base.serving.isServing() && !base.isCutOff()),
                base.clock);
        console = closer.register(AdminConsole.start(
                new AdminConsole.Settings(
                        host,
                        port.get(),
                        config.get(Setting.CERTIFICATE),
                        config.get(Setting.KEY),
                        config.get(Setting.DATA_DIR),
                        ConsoleIssuer.of(config),
                        config.isShared()),
                base.consoleStore,
                view,
                base.audit.console(),
                threads));
        port.set(console.port());
    }
}
