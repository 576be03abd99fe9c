package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Ticker;
import io.javalin.Javalin;
import io.rollcall.server.access.https.ClientLimits;
import io.rollcall.server.access.https.HttpsConnector;
import io.rollcall.server.access.https.HttpsServer;
import io.rollcall.server.access.https.PemIdentity;
import io.rollcall.server.access.https.limits.Requester;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that sockets do not accumulate when they arrive faster than the server can evict others. */
@Tag("e2e")
class ConnectionFloodTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ClientLimits LIMITS = new ClientLimits(10, 10, 0, TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT);

    private final Object clockLock = new Object();

    @Test
    void i4_aServerThatFallsBehind_stopsAccepting_untilItHasCaughtUp(@TempDir Path directory) throws Exception {
        Certificates certificates = Certificates.writeTo(directory, "EC");
        Javalin server = start(HttpsConnector.tls(PemIdentity.read(certificates.chain(), certificates.key())));
        ServerConnector connector =
                (ServerConnector) server.jettyServer().server().getConnectors()[0];
        List<Socket> sockets = new ArrayList<>();
        try {
            // The server reads the clock for each new connection, so it cannot evict any while the lock is held.
            synchronized (clockLock) {
                for (int i = 0; i < 3 * LIMITS.maxTotal(); i++) {
                    sockets.add(new Socket("localhost", server.port()));
                }
                await().until(() -> !connector.isAccepting());
            }
            assertThat(new RawHttpClient(certificates, server.port())
                            .request("GET", "/")
                            .status())
                    .isEqualTo(200);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
            server.stop();
        }
    }

    private Javalin start(SslContextFactory.Server tls) {
        Ticker ticker = () -> {
            synchronized (clockLock) {
                return 0;
            }
        };
        return Javalin.create(config -> {
                    new HttpsServer("localhost", 0, List.of(), tls, HttpVersion.HTTP_2)
                            .configure(config, 0, _ -> Requester.PROBE, LIMITS, ticker);
                    config.routes.get("/", ctx -> ctx.result("ok"));
                })
                .start();
    }
}
