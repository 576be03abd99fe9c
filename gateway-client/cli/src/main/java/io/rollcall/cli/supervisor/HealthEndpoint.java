package io.rollcall.cli.supervisor;

import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;

import io.rollcall.net.HostPort;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code /ready} and {@code /leader} with 200 or 503, for load balancers. The answers come from the
 * supervisor's latest health check of its server, so a request causes no call to that server or to the gateway.
 */
public final class HealthEndpoint implements AutoCloseable {
    /**
     * How long the supervised server keeps running after {@code /ready} has begun to answer 503 for a planned stop.
     * That gives a load balancer time to remove the server, if it probes every second and acts after two failures.
     */
    private static final Duration BALANCER_DELAY = Duration.ofSeconds(3);

    private static final Duration WATCHER_DELAY = Duration.ofMillis(250);

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    private @Nullable StatusServer server;
    private volatile boolean isReady;
    private volatile boolean isLeader;

    public void listen(HostPort address) {
        try {
            server = new StatusServer(address, REQUEST_TIMEOUT, this::statusOf);
        } catch (IOException e) {
            throw SupervisorException.failed(
                    "cannot listen at " + address + ": " + e.getMessage() + "; check --http-port");
        }
    }

    private int statusOf(String path) {
        return switch (path) {
            case "/ready" -> isReady ? HTTP_OK : HTTP_UNAVAILABLE;
            case "/leader" -> isReady && isLeader ? HTTP_OK : HTTP_UNAVAILABLE;
            default -> HTTP_NOT_FOUND;
        };
    }

    void update(Observation.Health health) {
        isLeader = health.leaderTerm().isPresent();
        isReady = health.isReady();
    }

    /**
     * Prepares for a stop of the server. Makes {@code /ready} and {@code /leader} answer 503 from now on, and runs
     * {@code unlist}. If the server was ready, this method then waits briefly, so that the server's clients can move to
     * another server.
     *
     * @param unlist tells the gateway that this node no longer serves
     */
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
            server.close();
        }
    }
}
