package io.rollcall.server.access.https;

import io.rollcall.server.access.https.limits.FairExecutor;
import io.rollcall.server.access.https.limits.FairPool;
import io.rollcall.server.access.https.limits.Requester;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.alpn.java.server.JDK9ServerALPNProcessor;
import org.eclipse.jetty.alpn.server.ALPNServerConnection;
import org.eclipse.jetty.alpn.server.ALPNServerConnectionFactory;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;

/**
 * Makes the clients' networks take turns at TLS handshakes, which cost more than most requests (I4). Jetty answers the
 * ClientHello while it negotiates the protocol (ALPN), so that step is queued. A connection has at most one waiting
 * step, which does nothing if the connection has been evicted.
 */
final class FairHandshakes extends ALPNServerConnectionFactory {
    private static final int THREADS_PER_NETWORK = 4;

    private final FairExecutor threads;

    /** @param protocols the comma-separated ALPN names, in order of preference */
    FairHandshakes(String protocols, Executor executor) {
        super(protocols);
        setDefaultProtocol("http/1.1");
        threads = new FairExecutor(
                new FairPool("handshakes", THREADS_PER_NETWORK, THREADS_PER_NETWORK, 2 * THREADS_PER_NETWORK),
                executor);
    }

    @Override
    protected AbstractConnection newServerConnection(
            Connector connector, EndPoint endPoint, SSLEngine engine, List<String> protocols, String defaultProtocol) {
        Requester network = ClientNetwork.caller(endPoint.getRemoteSocketAddress());
        ALPNServerConnection connection =
                new ALPNServerConnection(connector, endPoint, engine, protocols, defaultProtocol) {
                    @Override
                    public void onFillable() {
                        threads.execute(network, super::onFillable);
                    }
                };
        new JDK9ServerALPNProcessor().configure(engine, connection);
        // Without a common protocol, Jetty closes a TLS 1.3 connection and sends no alert, which looks like an outage.
        // Complete the handshake instead, so that a gRPC client can recognize the wrong port.
        var selector = engine.getHandshakeApplicationProtocolSelector();
        engine.setHandshakeApplicationProtocolSelector(
                (tls, offered) -> Objects.requireNonNullElse(selector.apply(tls, offered), ""));
        return connection;
    }
}
