package io.rollcall.server.api.health;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.access.https.ClientLimits;
import io.rollcall.server.access.https.HttpsConnector;
import io.rollcall.server.access.https.HttpsServer;
import io.rollcall.server.access.https.PemIdentity;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.base.config.GatewayConfig;
import java.io.IOException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;

/**
 * Serves the console port while the gateway waits for its store, without which the console cannot start. The liveness
 * probe gets status 200, so that an orchestrator does not restart the gateway. Every other request gets status 503.
 */
final class StartupProbes implements AutoCloseable {
    private final Server server;

    /** @throws IOException if the certificate is unusable, or the port cannot be bound */
    StartupProbes(GatewayConfig config) throws IOException {
        HttpsServer https = HttpsServer.ofConsole(config, HttpsConnector.tls(PemIdentity.read(config)));
        server = https.create(
                new ProbeHandler(), request -> Requester.PROBE, ClientLimits.defaults(), Ticker.systemTicker());
        try {
            server.start();
        } catch (Exception e) {
            try (this) { // A failure to close must not hide the first failure.
                throw https.cannotListen("the console", "--console-port", e);
            }
        }
    }

    private static final class ProbeHandler extends Handler.Abstract.NonBlocking {
        @Override
        public boolean handle(Request request, Response response, Callback callback) {
            boolean isLiveness = HealthProbes.LIVE.equals(request.getHttpURI().getPath());
            response.setStatus(isLiveness ? HttpStatus.OK_200 : HttpStatus.SERVICE_UNAVAILABLE_503);
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/plain; charset=utf-8");
            Content.Sink.write(response, true, isLiveness ? "ok\n" : "not ready\n", callback);
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        try {
            server.stop();
        } catch (Exception e) {
            throw new IOException("failed to release the console port: " + e.getMessage(), e);
        }
    }
}
