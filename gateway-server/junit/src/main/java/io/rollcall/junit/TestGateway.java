package io.rollcall.junit;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The real gateway in development mode, with TLS and tokens, on free ports of the loopback interface. Its namespaces
 * have the bootstrap policy {@code when-empty}.
 *
 * <p>The gateway changes JVM-wide state, so it runs in a child JVM. That JVM and its temporary directory end with this
 * one, even if this one is killed. A POSIX file system is required.
 *
 * <p>This class is thread-safe. Its methods throw {@link UncheckedIOException}, with the gateway's output, if the
 * gateway or its credentials cannot be set up.
 */
public class TestGateway implements AutoCloseable {
    private static final int FIRST_NODES = 5;

    private final List<String> namespaces;
    private final List<GatewayClient> clients = new ArrayList<>();
    private @Nullable Installation installation;

    /** @param namespaces the names of the namespaces to create, in addition to {@code alpha} and {@code beta} */
    public TestGateway(String... namespaces) {
        this.namespaces = List.of(namespaces);
    }

    /**
     * Starts the gateway unless it is running, and blocks until it accepts nodes. After {@link #stop}, it resumes with the
     * same address and stored state.
     */
    public synchronized void start() {
        try {
            if (installation == null) {
                installation = new Installation();
                installation.issue(namespaces.stream()
                        .map(name -> name + ":" + FIRST_NODES)
                        .toList());
            }
            installation.start();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Stops the gateway in an orderly way, and blocks until it has exited. Clients stay open, and see an outage. */
    public synchronized void stop() {
        if (installation != null) {
            installation.stop();
        }
    }

    /** Calls {@link #stop} and {@link #start}. */
    public synchronized void restart() {
        stop();
        start();
    }

    /** Closes the clients that this object has built, stops the gateway, and deletes its files. */
    @Override
    public synchronized void close() {
        clients.forEach(GatewayClient::close);
        clients.clear();
        if (installation != null) {
            installation.close();
            installation = null;
        }
    }

    /**
     * Returns the address for clients, as {@code host:port}.
     *
     * @throws IllegalStateException if the gateway has not been started
     */
    public synchronized String target() {
        return started().target();
    }

    /** Returns the development directory, which has the credentials and the administrator's {@code admin.json}. */
    public synchronized Path directory() {
        return started().devDirectory();
    }

    /**
     * Returns a node's credentials directory, and creates it if necessary.
     *
     * @param nodeId 0 or more
     * @throws IllegalArgumentException if the gateway has no such namespace, or the ID is negative
     */
    public synchronized Path credentials(String namespace, int nodeId) {
        String name = "node-" + nodeId;
        Path parent = directory().resolve(namespace);
        if (nodeId >= 0 && Files.exists(parent.resolve("jwks.json")) && !Files.exists(parent.resolve(name))) {
            started().issue(List.of(namespace + ":" + nodeId + "-" + nodeId));
        }
        return credentials(namespace, name);
    }

    /**
     * Returns the credentials directory of a caller that is not an ordinary node.
     *
     * @param name {@code operator-admin} or {@code reader-monitor}, or one of those that the gateway refuses:
     *     {@code expired-certificate}, {@code revoked-certificate} or {@code expired-token}
     * @throws IllegalArgumentException if there is no such directory
     */
    public synchronized Path credentials(String namespace, String name) {
        Path credentials = directory().resolve(namespace).resolve(name);
        if (!Files.exists(credentials.resolve("token.jwt"))) {
            throw new IllegalArgumentException("the test gateway has no credentials " + namespace + "/" + name
                    + " (expected: a namespace that was passed to the constructor, and a node ID, operator-admin,"
                    + " reader-monitor, expired-certificate, revoked-certificate or expired-token)");
        }
        return credentials;
    }

    /** Builds a client with {@link #credentials(String, int)}, which {@link #close} closes. */
    public GatewayClient client(String namespace, int nodeId) {
        return client(credentials(namespace, nodeId));
    }

    /** Builds a client with {@link #credentials(String, String)}, which {@link #close} closes. */
    public GatewayClient client(String namespace, String name) {
        return client(credentials(namespace, name));
    }

    private synchronized GatewayClient client(Path credentials) {
        GatewayClient client = GatewayClient.builder()
                .target(target())
                .credentials(NodeCredentials.fromDirectory(credentials))
                .build();
        clients.add(client);
        return client;
    }

    private Installation started() {
        if (installation == null) {
            throw new IllegalStateException(
                    "the test gateway has not been started; call start(), or put @RegisterExtension on the field");
        }
        return installation;
    }
}
