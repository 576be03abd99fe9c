package io.rollcall.server;

import io.rollcall.net.HostPort;
import io.rollcall.server.api.httpsd.HttpSdServer;
import io.rollcall.server.api.httpsd.HttpSdService;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.transport.HttpsClientAuthenticator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;

/** Serves Prometheus HTTP service discovery if {@code sd-port} is set. The constructor opens the port. */
final class HttpSdPort {
    private final String host;
    private final Optional<HttpSdServer> server;

    HttpSdPort(
            GatewayConfig config,
            CoreComponents core,
            IdentityComponents identity,
            RegistryComponents parts,
            NodePort nodes,
            ConsolePort console,
            Closer closer)
            throws IOException {
        host = config.get(Setting.HOST);
        Optional<Integer> port = config.get(Setting.SD_PORT);
        if (port.isEmpty()) {
            server = Optional.empty();
            return;
        }
        HttpSdService service = new HttpSdService(
                identity.authenticator,
                nodes.permissions,
                nodes.admission,
                parts.registry,
                core.threads.lists,
                allNodesKnown(config, core, parts),
                nodes.refusals,
                core.audit::refused);
        server = Optional.of(closer.register(HttpSdServer.start(
                host,
                port.get(),
                config.balancersOf("sd"),
                config.get(Setting.TLS_CERTIFICATE),
                config.get(Setting.TLS_KEY),
                new HttpsClientAuthenticator(identity.trust, identity.authenticator, core.audit.access(), core.ticker),
                service,
                console.threads::requestFailed)));
    }

    /**
     * Returns a predicate that tests whether the registry's node list for a namespace is complete. An in-memory
     * registry is empty after a restart, so the list is incomplete until the running nodes have had time to register
     * again.
     */
    private static Predicate<NamespaceName> allNodesKnown(
            GatewayConfig config, CoreComponents core, RegistryComponents parts) {
        return namespace -> core.serving.isServing()
                && parts.registry.storeHealth().isWritable()
                && (config.isDurable() || parts.sweeper.hasCompleteNodeList(namespace));
    }

    /** Returns the service discovery URL, or empty if the port is disabled. */
    Optional<String> url() {
        return server.map(open -> "https://" + HostPort.text(host, open.port()));
    }

    /** Replaces the server certificate for new connections. */
    void reloadCertificate(Path certificate, Path key) throws IOException {
        if (server.isPresent()) {
            server.get().reloadCertificate(certificate, key);
        }
    }
}
