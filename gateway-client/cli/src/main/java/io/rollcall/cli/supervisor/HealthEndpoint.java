package io.rollcall.cli.supervisor;

import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rollcall.net.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code /ready} and {@code /leader} with 200 or 503, for load balancers. The answers come from the latest local
 * check, so a request reaches neither the server nor the gateway.
 */
public final class HealthEndpoint implements AutoCloseable {
    /** Long enough for a load balancer that probes every second, and needs two failures. */
    private static final Duration BALANCER_DELAY = Duration.ofSeconds(3);

    private static final Duration WATCHER_DELAY = Duration.ofMillis(250);

    static {
        // Each incomplete request occupies a thread.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "2");
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", "256");
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private @Nullable HttpServer server;
    private volatile boolean isReady;
    private volatile boolean isLeader;

    public void listen(HostPort address) {
        try {
            server = HttpServer.create(new InetSocketAddress(address.host(), address.port()), 0);
        } catch (IOException e) {
            throw SupervisorException.failed(
                    "cannot listen at " + address + ": " + e.getMessage() + "; check --http-port");
        }
        server.createContext("/", this::respond);
        server.setExecutor(threads);
        server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            int status =
                    switch (exchange.getRequestURI().getPath()) {
                        case "/ready" -> isReady ? HTTP_OK : HTTP_UNAVAILABLE;
                        case "/leader" -> isReady && isLeader ? HTTP_OK : HTTP_UNAVAILABLE;
                        default -> HTTP_NOT_FOUND;
                    };
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(status, -1);
        }
    }

    void update(Observation.Health health) {
        isLeader = health.leaderTerm().isPresent();
        isReady = health.isReady();
    }

    /** Fails both probes, unlists the node, and gives the clients of a running server time to leave. */
    void drain(Subprocess process, Runnable unlist) {
        boolean wasReady = isReady;
        isReady = false;
        unlist.run();
        if (wasReady) {
            process.awaitExit(server == null ? WATCHER_DELAY : BALANCER_DELAY);
        }
    }

    @Override
    public void close() {
        if (server != null) {
            server.stop(0);
        }
        threads.shutdown();
    }
}
