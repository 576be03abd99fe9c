package io.rollcall.server.access.https;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.base.Throwables;
import io.javalin.config.JavalinConfig;
import io.javalin.http.HttpStatus;
import io.javalin.json.JavalinJackson3;
import io.rollcall.admin.ApiJson;
import io.rollcall.net.HostPort;
import io.rollcall.net.Network;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.threads.OutOfMemory;
import java.io.IOException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.json.JsonFactory;

/**
 * Configures Jetty to serve HTTPS for Javalin's routes. Requests pass through these stages:
 *
 * <pre>
 *  connector (TLS, HTTP/2) ──► request and response buffering ──► Javalin
 * </pre>
 *
 * <p>{@link ConnectionLimiter} enforces the timeouts and connection limits, and {@link RequestLimiter} enforces the
 * limits per user, tenant and client network.
 *
 * @param balancers the addresses of the load balancers. Only their connections may start with a PROXY protocol header.
 * @param maxVersion {@code HTTP_2} or {@code HTTP_1_1}
 */
public record HttpsServer(
        String host, int port, List<Network> balancers, SslContextFactory.Server tls, HttpVersion maxVersion) {
    private static final Logger log = LoggerFactory.getLogger(HttpsServer.class);

    /**
     * The size of the thread pool. Besides the threads for request handlers, it includes a reserve for Jetty's own I/O
     * and the health probes.
     */
    private static final int MAX_THREADS = RequestLimiter.MAX_THREADS + 32;

    private static final int MIN_THREADS = 4;
    private static final int CHECK_INTERVAL_SECONDS = 1;

    public static HttpsServer ofConsole(GatewayConfig config, SslContextFactory.Server tls) {
        int port = config.get(Setting.CONSOLE_PORT);
        return new HttpsServer(config.get(Setting.HOST), port, config.balancersOf("console"), tls, HttpVersion.HTTP_2);
    }

    /**
     * Configures a Javalin server to use HTTPS and enforce the client limits.
     *
     * @param maxBodyBytes the maximum size of a request body in bytes
     */
    public void configure(
            JavalinConfig config, int maxBodyBytes, CallerIdentifier callers, ClientLimits limits, Ticker ticker) {
        config.jsonMapper(new JavalinJackson3(ApiJson.builder(new JsonFactory()).build(), false));
        config.startup.showJavalinBanner = false;
        config.startup.showOldJavalinVersionWarning = false;
        // Javalin's exception handlers receive only Exceptions, so an Error such as OutOfMemoryError needs its own
        // handler.
        config.router.javaLangErrorHandler((response, error) -> {
            OutOfMemory.exitOrRefuse(error);
            log.error("An HTTPS request failed with an internal error", error);
            response.setStatus(HttpStatus.INTERNAL_SERVER_ERROR.getCode());
        });
        ConnectionLimiter connections = new ConnectionLimiter(limits, ticker);
        config.http.maxRequestSize = Integer.MAX_VALUE; // BufferingHandler enforces the limit.
        config.jetty.threadPool = new QueuedThreadPool(MAX_THREADS, MIN_THREADS);
        config.jetty.modifyServer(server -> {
            RequestLimiter requests = new RequestLimiter(server.getThreadPool());
            server.setHandler(new BufferingHandler(callers, requests, connections, maxBodyBytes, ticker));
            server.setErrorHandler(new PlainTextErrorHandler());
            server.addEventListener(new LifeCycle.Listener() {
                @Override
                public void lifeCycleStarted(LifeCycle started) {
                    scheduleTimeoutCheck(server, connections);
                }
            });
        });
        config.jetty.modifyServletContextHandler(pages -> pages.setErrorHandler(new PlainTextErrorHandler()));
        config.jetty.addConnector((server, http) -> HttpsConnector.create(server, http, this, connections));
    }

    /**
     * Returns the exception to throw when the server cannot bind its port.
     *
     * @param serverName how the error message refers to the server, such as "the console"
     * @param option the command-line option that selects the port
     * @param thrown the exception from Jetty or Javalin, which wraps the operating system's error
     */
    public IOException cannotListen(String serverName, String option, Exception thrown) {
        return new IOException(
                serverName + " cannot listen on " + HostPort.text(host, port) + " (" + describeBindFailure(thrown)
                        + "); choose another address with --host and " + option,
                thrown);
    }

    /**
     * Describes why a port could not be bound. The JDK's exceptions for an unusable address have no message, so this
     * method supplies one.
     */
    static String describeBindFailure(Exception thrown) {
        Throwable cause = Throwables.getRootCause(thrown);
        if (cause instanceof UnsupportedAddressTypeException) {
            return "IPv6 is not available";
        }
        if (cause instanceof UnresolvedAddressException) {
            return "the host name cannot be resolved";
        }
        return String.valueOf(cause.getMessage());
    }

    /**
     * Schedules the next check for timed-out connections. The check reschedules itself on the server's scheduler, so
     * checking stops when the server stops.
     */
    private static void scheduleTimeoutCheck(Server server, ConnectionLimiter connections) {
        Scheduler scheduler = server.getScheduler();
        scheduler.schedule(
                () -> {
                    try {
                        connections.closeTimedOut();
                    } catch (RuntimeException e) {
                        log.error("Failed to close timed-out HTTPS connections; will retry", e);
                    } finally {
                        scheduleTimeoutCheck(server, connections);
                    }
                },
                CHECK_INTERVAL_SECONDS,
                TimeUnit.SECONDS);
    }
}
