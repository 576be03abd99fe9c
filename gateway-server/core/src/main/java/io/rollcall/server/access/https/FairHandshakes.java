package io.rollcall.server.access.https;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.github.bucket4j.Bucket;
import io.rollcall.server.access.limits.HandshakeBacklog;
import io.rollcall.server.base.error.TokenBuckets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.alpn.java.server.JDK9ServerALPNProcessor;
import org.eclipse.jetty.alpn.server.ALPNServerConnection;
import org.eclipse.jetty.alpn.server.ALPNServerConnectionFactory;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the TLS handshakes of an HTTPS port so that the clients' networks take turns. A handshake costs more than
 * most requests, so a flood of connections from one network could otherwise keep out all other clients (I4).
 *
 * <p>This class is the factory for Jetty's ALPN connection objects, because those are where Jetty processes a
 * handshake. When handshake data arrives, such an object does not process the data at once. It queues the processing in
 * a {@link HandshakeBacklog} as a task, called a step. A connection has at most one step in the queue.
 *
 * <p>Mutable state is guarded by {@link #backlog}.
 */
final class FairHandshakes extends ALPNServerConnectionFactory {
    private static final Logger log = LoggerFactory.getLogger(FairHandshakes.class);
    private static final int THREADS_PER_NETWORK = 4;

    private static final int THREADS = 2 * THREADS_PER_NETWORK;

    private final Bucket logLines = TokenBuckets.oncePer(Duration.ofMinutes(1), Ticker.systemTicker());
    private final Executor executor;
    private final HandshakeBacklog<String, Step> backlog =
            new HandshakeBacklog<>(HandshakeBacklog.RETRY_INTERVAL, Ticker.systemTicker());
    private final Multiset<String> running = HashMultiset.create();

    private record Step(String network, EndPoint socket, Runnable action) {}

    /** @param protocols the comma-separated ALPN names, in order of preference */
    FairHandshakes(String protocols, Executor executor) {
        super(protocols);
        setDefaultProtocol("http/1.1");
        this.executor = executor;
    }

    @Override
    protected AbstractConnection newServerConnection(
            Connector connector, EndPoint endPoint, SSLEngine engine, List<String> protocols, String defaultProtocol) {
        String network = ClientNetwork.of(endPoint.getRemoteSocketAddress());
        ALPNServerConnection connection =
                new ALPNServerConnection(connector, endPoint, engine, protocols, defaultProtocol) {
                    @Override
                    public void onFillable() {
                        add(new Step(network, endPoint, super::onFillable));
                    }
                };
        new JDK9ServerALPNProcessor().configure(engine, connection);
        // If the client offers no protocol that this port supports, Jetty 12.1 closes a TLS 1.3 connection without an
        // alert, which looks like an outage to the client. Complete the handshake without a protocol instead, so that a
        // gRPC client can recognize that it has connected to the wrong port.
        var selector = engine.getHandshakeApplicationProtocolSelector();
        engine.setHandshakeApplicationProtocolSelector(
                (tls, offered) -> Objects.requireNonNullElse(selector.apply(tls, offered), ""));
        return connection;
    }

    private void add(Step step) {
        synchronized (backlog) {
            backlog.add(step.network(), step);
        }
        startNext();
    }

    private void startNext() {
        List<Step> expired;
        Optional<Step> next;
        synchronized (backlog) {
            expired = backlog.removeExpired(step -> !step.socket().isOpen());
            next = running.size() < THREADS
                    ? backlog.next(network -> running.count(network) < THREADS_PER_NETWORK)
                    : Optional.empty();
            next.ifPresent(step -> running.add(step.network()));
        }
        next.ifPresent(step -> executor.execute(() -> run(step)));
        for (Step step : expired) {
            if (step.socket().isOpen() && logLines.tryConsume(1)) {
                log.warn("Closed an HTTPS connection from {}, because too many handshakes are waiting", step.network());
            }
            step.socket().close();
        }
    }

    private void run(Step step) {
        try {
            step.action().run();
        } finally {
            synchronized (backlog) {
                running.remove(step.network());
            }
            startNext();
        }
    }
}
