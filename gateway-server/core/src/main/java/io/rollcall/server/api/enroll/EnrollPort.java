package io.rollcall.server.api.enroll;

import com.github.benmanes.caffeine.cache.Ticker;
import io.javalin.Javalin;
import io.rollcall.net.HostPort;
import io.rollcall.server.access.https.CallerIdentifier;
import io.rollcall.server.access.https.ClientLimits;
import io.rollcall.server.access.https.HttpsConnector;
import io.rollcall.server.access.https.HttpsServer;
import io.rollcall.server.access.https.PemIdentity;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.tenant.enroll.Enrollment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * The HTTPS server on {@code enroll-port}, which is opened only if the gateway has a master key. All clients of this
 * port are unauthenticated, so they have the same connection limits as visitors of the console's sign-in page. The port
 * serves only HTTP/1.1, so that a client cannot send concurrent requests on one connection.
 */
public final class EnrollPort implements AutoCloseable {
    private static final int MAX_REQUEST_BYTES = 16 * 1024;

    private final Optional<Listening> listening;

    private volatile boolean isServing;

    private record Listening(Javalin server, HttpsServer https) {}

    /** @throws IOException if the server certificate cannot be used */
    public EnrollPort(GatewayConfig config, Enrollment enrollment) throws IOException {
        if (enrollment.issuing().isEmpty()) {
            listening = Optional.empty();
            return;
        }
        SslContextFactory.Server tls = HttpsConnector.tls(PemIdentity.read(config));
        String host = config.get(Setting.HOST);
        int port = config.get(Setting.ENROLL_PORT);
        HttpsServer https = new HttpsServer(host, port, config.balancersOf("enroll"), tls, HttpVersion.HTTP_1_1);
        CallerIdentifier callers = _ -> Requester.ANONYMOUS;
        Javalin server = Javalin.create(javalin -> {
            https.configure(javalin, MAX_REQUEST_BYTES, callers, ClientLimits.defaults(), Ticker.systemTicker());
            javalin.jetty.modifyServer(jetty -> jetty.addEventListener(new ClosedUntilServing()));
            Enrollment.Issuing issuing = enrollment.issuing().orElseThrow();
            new EnrollmentRoutes(issuing.enroller(), issuing.endpoint()).register(javalin.routes);
        });
        listening = Optional.of(new Listening(server, https));
    }

    /** @throws IOException if the address cannot be bound */
    public void start() throws IOException {
        try {
            listening.ifPresent(open -> open.server().start());
        } catch (RuntimeException e) {
            throw listening.orElseThrow().https().cannotListen("the enrollment port", "--enroll-port", e);
        }
    }

    /**
     * Starts to serve requests. Until this method is called, the port closes every connection as soon as it is opened.
     *
     * <p>Call this method only after the node port has opened. If a node can reach the enrollment port but not the node
     * port, it assumes that the gateway's address has changed, and renews its credentials to learn the new address. If
     * this port served requests first, all nodes could renew needlessly while the gateway is starting.
     */
    public void serve() {
        isServing = true;
    }

    private final class ClosedUntilServing implements LifeCycle.Listener, Connection.Listener {
        @Override
        public void lifeCycleStarting(LifeCycle component) {
            if (component instanceof Server jetty) {
                jetty.addBeanToAllConnectors(this);
            }
        }

        @Override
        public void onOpened(Connection connection) {
            if (!isServing) {
                connection.getEndPoint().close();
            }
        }
    }

    /** Returns the port that is open, or 0 if there is none. */
    public int port() {
        return listening.map(open -> open.server().port()).orElse(0);
    }

    /** Returns the address as {@code host:port}, or empty if the port is not open. */
    public Optional<String> address() {
        return listening.map(open -> HostPort.text(open.https().host(), port()));
    }

    /** Replaces the server certificate for new connections. */
    public void reloadCertificate(Path certificate, Path key) throws IOException {
        if (listening.isPresent()) {
            HttpsConnector.reload(listening.get().https().tls(), PemIdentity.read(certificate, key));
        }
    }

    @Override
    public void close() {
        listening.ifPresent(open -> open.server().stop());
    }
}
