package io.rollcall.ratis;

import io.rollcall.client.NodeDescription;
import io.rollcall.client.PeerTls;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.datastream.SupportedDataStreamType;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.StateMachine;

/** The application's configuration for its Ratis server. The constructor refuses unsupported settings. */
record ServerSettings(RaftProperties properties, Parameters parameters, StateMachine.Registry stateMachines) {
    ServerSettings {
        requireSupportedRatis();
        require(
                RaftConfigKeys.Rpc.type(properties, _ -> {}) == SupportedRpcType.GRPC,
                properties,
                RaftConfigKeys.Rpc.TYPE_KEY,
                "GRPC");
        String host = GrpcConfigKeys.Server.host(properties);
        require(
                host != null && !host.matches("[\\[\\]0.:\\s]*"),
                properties,
                GrpcConfigKeys.Server.HOST_KEY,
                "the host name or IP address at which the other members reach this server");
        int port = GrpcConfigKeys.Server.port(properties);
        require(port > 0 && port <= 65535, properties, GrpcConfigKeys.Server.PORT_KEY, "1 to 65535");
        for (String key : List.of(GrpcConfigKeys.Client.PORT_KEY, GrpcConfigKeys.Admin.PORT_KEY)) {
            int other = properties.getInt(key, port);
            require(other <= 0 || other == port, properties, key, "no separate port");
        }
        // Require an explicit storage directory. Ratis's default is under /tmp, where the group's data could be
        // deleted.
        List<File> directories = RaftServerConfigKeys.storageDir(properties);
        require(
                directories.size() == 1 && !directories.equals(RaftServerConfigKeys.STORAGE_DIR_DEFAULT),
                properties,
                RaftServerConfigKeys.STORAGE_DIR_KEY,
                "one directory on a persistent disk");
    }

    /**
     * Throws if Ratis is too old. A fat jar does not preserve Ratis's version number, so this check instead looks for
     * the Ratis method that {@link RecipientCheck} needs.
     */
    private static void requireSupportedRatis() {
        try {
            var _ = GrpcConfigKeys.Server.class.getMethod("servicesCustomizer", Parameters.class);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("rollcall-ratis requires Ratis 3.2 or later; upgrade all Ratis jars", e);
        }
    }

    private static void require(boolean isValid, RaftProperties properties, String key, String expected) {
        if (!isValid) {
            throw new IllegalArgumentException(
                    key + ": " + properties.get(key, "missing") + " (expected: " + expected + ")");
        }
    }

    /** Returns settings with which the server and its client use mutual TLS for all connections. */
    ServerSettings withPeerTls(PeerTls tls) {
        require(
                RaftConfigKeys.DataStream.type(properties, _ -> {}) == SupportedDataStreamType.DISABLED,
                properties,
                RaftConfigKeys.DataStream.TYPE_KEY,
                "DISABLED, because peer-tls cannot secure data streams");
        for (String key : List.of(
                GrpcConfigKeys.TLS.CONF_PARAMETER,
                GrpcConfigKeys.Server.TLS_CONF_PARAMETER,
                GrpcConfigKeys.Client.TLS_CONF_PARAMETER,
                GrpcConfigKeys.Admin.TLS_CONF_PARAMETER)) {
            if (parameters.get(key, GrpcTlsConfig.class) != null) {
                throw new IllegalArgumentException("peer-tls cannot be combined with the parameter " + key);
            }
        }
        // Ratis 3.3.0 does not fall back to the JDK's TLS, so its native library needs a usable java.io.tmpdir.
        GrpcTlsConfig mutual = new GrpcTlsConfig(tls.keyManager(), tls.trustManager(), true);
        return new ServerSettings(properties, parametersWith(GrpcConfigKeys.TLS.CONF_PARAMETER, mutual), stateMachines);
    }

    /**
     * Returns parameters that contain the given value in addition to the application's. Ratis's {@link Parameters}
     * cannot be copied, so the result looks up all other keys in the application's object.
     */
    Parameters parametersWith(String name, Object value) {
        return new Parameters() {
            @Override
            public <T> T get(String key, Class<T> type) {
                return key.equals(name) ? type.cast(value) : parameters.get(key, type);
            }
        };
    }

    NodeDescription address() {
        return NodeDescription.of(GrpcConfigKeys.Server.host(properties), GrpcConfigKeys.Server.port(properties));
    }

    Path directory() {
        return RaftServerConfigKeys.storageDir(properties).getFirst().toPath();
    }
}
