package io.rollcall.server.api.health;

import com.github.benmanes.caffeine.cache.Ticker;
import io.javalin.Javalin;
import io.rollcall.server.access.https.ClientLimits;
import io.rollcall.server.access.https.HttpsConnector;
import io.rollcall.server.access.https.HttpsServer;
import io.rollcall.server.access.https.PemIdentity;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.base.config.GatewayConfig;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * A temporary server that listens on the console port during startup. The real console cannot start until the store is
 * available. While the gateway waits for the store, this server answers the liveness probe with status 200, so that an
 * orchestrator does not restart the gateway. Every other request gets status 503.
 */
final class StartupProbes implements AutoCloseable {
    private static final int NO_BODY = 0;

    private final Javalin server;

    /**
     * @param notReadyText returns the text of a response with status 503, which anyone can read
     * @throws IOException if the certificate is unusable, or the port cannot be bound
     */
    StartupProbes(GatewayConfig config, Supplier<String> notReadyText) throws IOException {
        HttpsServer https = HttpsServer.ofConsole(config, HttpsConnector.tls(PemIdentity.read(config)));
        server = Javalin.create(javalin -> {
            https.configure(javalin, NO_BODY, _ -> Requester.PROBE, ClientLimits.defaults(), Ticker.systemTicker());
            javalin.routes.before(ctx -> {
                HealthProbes.respond(ctx, HealthProbes.LIVE.equals(ctx.path()), notReadyText.get());
                ctx.skipRemainingHandlers();
            });
        });
        try {
            server.start();
        } catch (RuntimeException e) {
            try (this) { // A failure to close must not hide the first failure.
                throw https.cannotListen("the console", "--console-port", e);
            }
        }
    }

    @Override
    public void close() {
        server.stop();
    }
}
