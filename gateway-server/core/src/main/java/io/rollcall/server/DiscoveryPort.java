package io.rollcall.server;

import io.rollcall.adminui.discovery.DiscoveryServer;
import io.rollcall.net.HostPort;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.discovery.DiscoveryService;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.transport.HttpsClients;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;

/** Lists nodes for Prometheus, if {@code sd-port} is set. Opens its port when constructed. */
final class DiscoveryPort {
    private final String host;
    private final Optional<DiscoveryServer> server;

    DiscoveryPort(
            GatewayConfig config,
            Foundation base,
            Identification callers,
            RegistryParts parts,
            NodesPort nodes,
            ConsolePort console,
            Closer closer)
            throws IOException {
        host = config.get(Setting.HOST);
        Optional<Integer> port = config.get(Setting.SD_PORT);
        if (port.isEmpty()) {
            server = Optional.empty();
            return;
        }
        DiscoveryService service = new DiscoveryService(
                callers.authenticator,
                nodes.permissions,
                nodes.admission,
                parts.registry,
                base.threads.lists,
                allNodesKnown(config, base, parts),
                nodes.refusals,
                base.audit::refused);
        server = Optional.of(closer.register(DiscoveryServer.start(
                host,
                port.get(),
                config.get(Setting.CERTIFICATE),
                config.get(Setting.KEY),
                new HttpsClients(callers.trust, callers.authenticator, base.audit.access(), base.ticker::nanos),
                service,
                console.threads)));
    }

    /** Returns whether the registry has all nodes of a namespace. One in memory begins empty. */
    private static Predicate<NamespaceName> allNodesKnown(GatewayConfig config, Foundation base, RegistryParts parts) {
        return namespace -> base.serving.isServing()
                && parts.registry.storeHealth().isWritable()
                && (config.isDurable() || parts.sweeper.hasHeardAll(namespace));
    }

    /** Where Prometheus connects; empty: it cannot. */
    Optional<String> address() {
        return server.map(open -> "https://" + HostPort.text(host, open.port()));
    }

    /** Uses another certificate for new connections. */
    void renew(Path certificate, Path key) throws IOException {
        if (server.isPresent()) {
            server.get().renew(certificate, key);
        }
    }
}
