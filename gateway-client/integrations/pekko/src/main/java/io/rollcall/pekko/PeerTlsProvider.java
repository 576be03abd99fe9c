package io.rollcall.pekko;

import com.typesafe.config.Config;
import io.rollcall.client.GatewayClient;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import scala.Option;

/** Secures Artery with {@link io.rollcall.client.PeerTls}, whose handshake already verifies the peer. Thread-safe. */
public final class PeerTlsProvider implements SSLEngineProvider {
    private final SSLContext context;

    /** Called by Pekko for {@code pekko.remote.artery.ssl.ssl-engine-provider}. Blocks if the node must enroll. */
    public PeerTlsProvider(ActorSystem system) {
        // Pekko needs TLS before the Rollcall extension starts, so create the SSLContext with a temporary gateway
        // client. The context remains usable after that client is closed, because it reads the credential files itself.
        // The extension's own client renews those files.
        try (GatewayClient client = Membership.newClient(system)) {
            context = client.peerTls().sslContext();
        }
    }

    /**
     * Throws unless Artery is configured to use this provider. The setting {@code peer-tls} cannot install the provider
     * itself, because Pekko starts its transport before any extension.
     */
    static void requireInUse(ActorSystem system) {
        Config artery = system.settings().config().getConfig("pekko.remote.artery");
        String name = PeerTlsProvider.class.getName();
        if (!artery.getBoolean("enabled")
                || !artery.getString("transport").equals("tls-tcp")
                || !artery.getString("ssl.ssl-engine-provider").equals(name)
                || system.settings().setup().get(SSLEngineProviderSetup.class).isPresent()) {
            throw new ConfigurationException("rollcall.peer-tls requires pekko.remote.artery { enabled = on,"
                    + " transport = tls-tcp, ssl.ssl-engine-provider = " + name + " }, and no SSLEngineProviderSetup.");
        }
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(true);
        return engine;
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        return engine;
    }

    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        return Option.empty();
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        return Option.empty();
    }
}
