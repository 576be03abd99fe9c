package io.rollcall.server.api.httpsd;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.net.HostPort;
import io.rollcall.server.audit.Audit;
import io.rollcall.server.auth.Auth;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.error.RefusalThrottle;
import io.rollcall.server.limits.admission.AdmissionInterceptor;
import io.rollcall.server.ops.health.Readiness;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.transport.HttpsClientAuthenticator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Serves Prometheus HTTP service discovery if {@code sd-port} is set. The constructor opens the port. */
public final class HttpSdPort implements AutoCloseable {
    private final String host;
    private final Optional<HttpSdServer> server;

    /**
     * @param admission the rate and memory limits, which this port shares with the node port
     * @param lists builds the lists of targets
     * @param onFailure receives the unexpected failures of requests
     * @throws IOException if the address cannot be bound, or the server certificate cannot be used
     */
    public HttpSdPort(
            GatewayConfig config,
            Auth auth,
            AdmissionInterceptor admission,
            RefusalThrottle refusals,
            Registry registry,
            Readiness readiness,
            Audit audit,
            Executor lists,
            Consumer<Error> onFailure,
            Ticker ticker)
            throws IOException {
        host = config.get(Setting.HOST);
        Optional<Integer> port = config.get(Setting.SD_PORT);
        if (port.isEmpty()) {
            server = Optional.empty();
            return;
        }
        HttpSdService service = new HttpSdService(
                auth.authenticator(),
                admission,
                registry,
                lists,
                readiness::hasCompleteNodeList,
                refusals,
                audit::refused);
        server = Optional.of(HttpSdServer.start(
                host,
                port.get(),
                config.balancersOf("sd"),
                config.get(Setting.TLS_CERTIFICATE),
                config.get(Setting.TLS_KEY),
                new HttpsClientAuthenticator(auth.trustManager(), auth.authenticator(), audit.access(), ticker),
                service,
                onFailure));
    }

    /** Returns the service discovery URL, or empty if the port is disabled. */
    public Optional<String> url() {
        return server.map(open -> "https://" + HostPort.text(host, open.port()));
    }

    /** Replaces the server certificate for new connections. */
    public void reloadCertificate(Path certificate, Path key) throws IOException {
        if (server.isPresent()) {
            server.get().reloadCertificate(certificate, key);
        }
    }

    @Override
    public void close() throws IOException {
        if (server.isPresent()) {
            server.get().close();
        }
    }
}
