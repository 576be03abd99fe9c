package io.rollcall.server.api.httpsd;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.https.ClientCertificates;
import io.rollcall.https.ClientIdentityTracker;
import io.rollcall.https.ClientLimits;
import io.rollcall.https.HttpsConnector;
import io.rollcall.https.HttpsServer;
import io.rollcall.https.PemIdentity;
import io.rollcall.https.limits.Caller;
import io.rollcall.net.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * Serves Prometheus HTTP service discovery (http_sd) on a dedicated port. The client's certificate identifies a
 * namespace, and the response lists the nodes of that namespace.
 *
 * <pre>
 *  Prometheus ──TLS, client certificate──► ClientCertificates ──► TargetsHandler ──► HttpSdService
 * </pre>
 *
 * Thread-safe.
 */
public final class HttpSdServer implements AutoCloseable {
    private final Server server;
    private final SslContextFactory.Server tls;

    private HttpSdServer(Server server, SslContextFactory.Server tls) {
        this.server = server;
        this.tls = tls;
    }

    /**
     * Starts listening.
     *
     * @param port the port, from 0 to 65535; 0 selects a free port
     * @param balancers the addresses from which a PROXY protocol header is accepted
     * @param certificateChain a file of PEM certificates, starting with the server's own
     * @param privateKey a file with the server's unencrypted PEM key
     * @param onError receives each {@link Error} that a request fails with, and may exit the process
     * @throws IOException if the certificate or key is unusable, or the port cannot be bound
     */
    public static <C> HttpSdServer start(
            String host,
            int port,
            List<Network> balancers,
            Path certificateChain,
            Path privateKey,
            ClientCertificates<C> certificates,
            HttpSdBackend<C> backend,
            Consumer<Error> onError)
            throws IOException {
        SslContextFactory.Server tls =
                HttpsConnector.mutualTls(PemIdentity.read(certificateChain, privateKey), certificates.trustManager());
        ClientIdentityTracker<C> clients = new ClientIdentityTracker<>(certificates);
        Server server = HttpsServer.create(
                host,
                port,
                balancers,
                tls,
                new TargetsHandler<>(clients, backend, onError),
                clients,
                request -> caller(request, clients, backend),
                ClientLimits.defaults(),
                Ticker.systemTicker());
        HttpSdServer started = new HttpSdServer(server, tls);
        try {
            server.start();
            return started;
        } catch (Exception e) {
            started.closeAfterFailure(e);
            throw HttpsServer.cannotListen("the http_sd server", host, port, "--sd-port", e);
        } catch (Error e) {
            started.closeAfterFailure(e);
            throw e;
        }
    }

    /** Treats each connection as a user of its own, because all scrapers of a namespace may share one certificate. */
    private static <C> Caller caller(Request request, ClientIdentityTracker<C> clients, HttpSdBackend<C> backend) {
        C client = clients.of(request);
        if (client == null) {
            return Caller.ANONYMOUS;
        }
        String namespace = backend.namespace(client);
        return Caller.in(
                namespace, namespace + " at " + request.getConnectionMetaData().getRemoteSocketAddress());
    }

    private void closeAfterFailure(Throwable failure) {
        try {
            close();
        } catch (IOException | RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    /** Returns the port that the server listens on. */
    public int port() {
        return ((ServerConnector) server.getConnectors()[0]).getLocalPort();
    }

    /**
     * Replaces the certificate for new connections. Open connections are not affected.
     *
     * @throws IOException if the new certificate is unusable, in which case the previous one stays active
     */
    public void reloadCertificate(Path certificateChain, Path privateKey) throws IOException {
        HttpsConnector.reload(tls, PemIdentity.read(certificateChain, privateKey));
    }

    /** Stops listening, and closes all connections. Idempotent. */
    @Override
    public void close() throws IOException {
        try {
            server.stop();
        } catch (Exception e) {
            throw new IOException("failed to stop the http_sd server: " + e.getMessage(), e);
        }
    }
}
