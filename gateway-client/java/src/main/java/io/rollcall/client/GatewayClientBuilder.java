package io.rollcall.client;

import io.grpc.ClientInterceptor;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Builds a {@link GatewayClient}. Not thread-safe. */
public final class GatewayClientBuilder {

    private List<Target> targets = List.of();
    private @Nullable NodeCredentials credentials;
    private @Nullable String serverName;
    private OptionalInt plaintextNodeId = OptionalInt.empty();
    private CallLimits limits = CallLimits.DEFAULT;
    private final List<ClientInterceptor> interceptors = new ArrayList<>();

    GatewayClientBuilder() {}

    /**
     * Sets the gateway's address as {@code host:port}. An IPv6 address must be in brackets. The default port is 8090.
     */
    public GatewayClientBuilder target(String target) {
        return targets(List.of(target));
    }

    /**
     * Sets several gateway addresses, all of which must serve the same registry (the same stored data). To spread the
     * load, each client orders the addresses by a hash of the identity in the client's certificate. When an address
     * fails, the client fails over to the next one. After about five minutes, the client returns to its first choice if
     * that address has recovered.
     */
    public GatewayClientBuilder targets(List<String> targets) {
        this.targets = targets.stream().map(Target::parse).distinct().toList();
        return this;
    }

    /** Sets the client's credential files. */
    public GatewayClientBuilder credentials(NodeCredentials credentials) {
        this.credentials = credentials;
        return this;
    }

    /**
     * Sets the client's credential files: the client certificate, its private key, the CA certificates that verify the
     * gateway, and the token. The first three files are in PEM format.
     */
    public GatewayClientBuilder credentials(Path certificate, Path key, Path caCertificates, Path token) {
        return credentials(new NodeCredentials(certificate, key, caCertificates, token));
    }

    /**
     * Sets the host name that the gateway's certificate must contain. This is needed only if that name differs from the
     * host in the gateway's address.
     */
    public GatewayClientBuilder serverName(String serverName) {
        this.serverName = serverName;
        return this;
    }

    /**
     * Sets the total time allowed for each call or heartbeat, including retries at other addresses. If an address
     * does not respond within its share of this time, the next address is tried too. The range is 100 ms to 5 min,
     * and the default is 10 s.
     */
    public GatewayClientBuilder deadline(Duration deadline) {
        this.limits = new CallLimits(deadline, limits.maxMessageBytes());
        return this;
    }

    /** Sets the maximum size of a response. The range is 1 KiB to 256 MiB, and the default is 16 MiB. */
    public GatewayClientBuilder maxMessageBytes(int bytes) {
        this.limits = new CallLimits(limits.deadline(), bytes);
        return this;
    }

    /**
     * Adds an interceptor to all calls and streams, for example for metrics or tracing. Interceptors never see the
     * token. To collect metrics with Micrometer, pass {@code new MetricCollectingClientInterceptor(registry)}, which is
     * in Micrometer's {@code binder.grpc} package.
     */
    public GatewayClientBuilder intercept(ClientInterceptor interceptor) {
        interceptors.add(new GuardedInterceptor(interceptor));
        return this;
    }

    /**
     * Connects in plaintext as node {@code nodeId}, without a certificate or token. This is intended for tests against
     * a {@link io.rollcall.client.testing.FakeGateway}. Every target must be a loopback address.
     */
    public GatewayClientBuilder plaintextForTests(int nodeId) {
        if (nodeId < 0) {
            throw new IllegalArgumentException("nodeId: " + nodeId + " (expected: 0 to 2147483647)");
        }
        this.plaintextNodeId = OptionalInt.of(nodeId);
        return this;
    }

    /**
     * Reads the credential files and builds the client. The client connects when it makes its first call.
     *
     * @throws CredentialsException if a file cannot be used
     * @throws IllegalStateException if no target or no credentials were set
     */
    public GatewayClient build() {
        if (targets.isEmpty()) {
            throw new IllegalStateException("no target is set (expected: at least one host:port)");
        }
        GrpcLogFilter.install();
        if (plaintextNodeId.isPresent()) {
            return plaintext(plaintextNodeId.getAsInt());
        }
        NodeCredentials files = credentials;
        if (files == null) {
            throw new IllegalStateException(
                    "no credentials are set (expected: a certificate, a key, CA certificates and a token)");
        }
        String server = serverName;
        CallLimits callLimits = limits;
        List<ClientInterceptor> callInterceptors = List.copyOf(interceptors);
        SpiffeId identity =
                TlsDialer.read(files, server, callLimits, callInterceptors).identity();
        ReloadingSupplier<TlsDialer> dialers = new ReloadingSupplier<>(
                List.of(files.certificate(), files.key(), files.caCertificates()), List.of(files.token()), () -> {
                    TlsDialer dialer = TlsDialer.read(files, server, callLimits, callInterceptors);
                    if (!dialer.identity().equals(identity)) {
                        throw new CredentialsException(files.certificate() + " now contains the identity "
                                + dialer.identity().uri() + ", but a running client cannot change its identity from "
                                + identity.uri());
                    }
                    return dialer;
                });
        List<Path> allFiles = List.of(files.certificate(), files.key(), files.caCertificates(), files.token());
        return new GatewayClient(
                identity,
                new ChannelPool(
                        TargetOrder.order(targets, identity.uri()),
                        dialers,
                        () -> ReloadingSupplier.stampsOf(allFiles),
                        new SecureRandom()),
                callLimits);
    }

    private GatewayClient plaintext(int nodeId) {
        SpiffeId identity = new SpiffeId("spiffe://test/ns/test/node/" + nodeId, "test", OptionalInt.of(nodeId));
        Dialer dialer = new PlaintextDialer(limits, List.copyOf(interceptors));
        for (Target target : targets) {
            if (!target.isLoopback()) {
                throw new IllegalStateException(
                        "cannot connect to " + target + " without TLS: only loopback addresses are allowed");
            }
        }
        return new GatewayClient(
                identity,
                new ChannelPool(TargetOrder.order(targets, identity.uri()), () -> dialer, List::of, new SecureRandom()),
                limits);
    }
}
