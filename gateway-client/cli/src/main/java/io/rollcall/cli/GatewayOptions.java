package io.rollcall.cli;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.NodeCredentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that all commands share for connecting and authenticating to a gateway. */
final class GatewayOptions {
    /**
     * gRPC's logger. It is held in a field because java.util.logging references loggers only weakly, and the configured
     * log level would be lost if the logger were garbage collected.
     */
    private static final Logger GRPC_LOG = Logger.getLogger("io.grpc");

    @Option(
            names = "--target",
            paramLabel = "HOST:PORT",
            split = ",",
            defaultValue = "${env:ROLLCALL_TARGET:-localhost:8090}",
            description = "Comma-separated gateway addresses. Default: localhost:8090.")
    private List<String> targets = List.of();

    @Option(
            names = "--credentials",
            paramLabel = "DIR",
            defaultValue = "${env:ROLLCALL_CREDENTIALS}",
            description = "Directory that contains cert.pem, key.pem, token.jwt and the gateway's ca.pem.")
    private @Nullable Path credentials;

    @Option(
            names = "--server-name",
            paramLabel = "NAME",
            defaultValue = "${env:ROLLCALL_SERVER_NAME}",
            description = "Name to expect in the gateway's certificate. Default: the target's host.")
    private @Nullable String serverName;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "Timeout for each call in seconds, 1 to 300. Default: 10.")
    private int timeout;

    List<String> targets() {
        return targets;
    }

    Optional<String> serverName() {
        return Optional.ofNullable(serverName);
    }

    /**
     * Returns the credentials directory.
     *
     * @throws IllegalArgumentException if no directory was specified
     */
    Path directory() {
        Path directory = credentials;
        if (directory == null) {
            throw new IllegalArgumentException("no credentials; pass --credentials DIR or set ROLLCALL_CREDENTIALS");
        }
        return directory;
    }

    /** Loads the credentials and returns a client, which connects on its first call. */
    GatewayClient open() {
        return open(targets);
    }

    GatewayClient open(List<String> addresses) {
        // Turn off gRPC's logging. Otherwise, gRPC would log a stack trace for each error that the commands already
        // report.
        GRPC_LOG.setLevel(Level.OFF);
        GatewayClientBuilder builder = GatewayClient.builder()
                .targets(addresses)
                .credentials(NodeCredentials.fromDirectory(directory()))
                .deadline(Duration.ofSeconds(timeout));
        serverName().ifPresent(builder::serverName);
        return builder.build();
    }
}
