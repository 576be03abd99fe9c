package io.rollcall.ratis;

import io.rollcall.client.NodeDescription;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.StateMachine;

/** What the application supplies for its Ratis server, checked against what the adapter supports. */
record ServerSettings(RaftProperties properties, Parameters parameters, StateMachine.Registry stateMachines) {
    ServerSettings {
        requireSupportedRatis();
        require(
                RaftConfigKeys.Rpc.type(properties, unused -> {}) == SupportedRpcType.GRPC,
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
        // Ratis's default is a directory under /tmp, which would lose the group's data.
        List<File> directories = RaftServerConfigKeys.storageDir(properties);
        require(
                directories.size() == 1 && !directories.equals(RaftServerConfigKeys.STORAGE_DIR_DEFAULT),
                properties,
                RaftServerConfigKeys.STORAGE_DIR_KEY,
                "one directory on a persistent disk");
    }

    /** Checks for the method that {@link RecipientCheck} needs, because a fat jar does not keep Ratis's version. */
    private static void requireSupportedRatis() {
        try {
            var unused = GrpcConfigKeys.Server.class.getMethod("servicesCustomizer", Parameters.class);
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

    NodeDescription address() {
        return NodeDescription.of(GrpcConfigKeys.Server.host(properties), GrpcConfigKeys.Server.port(properties));
    }

    Path directory() {
        return RaftServerConfigKeys.storageDir(properties).get(0).toPath();
    }
}
