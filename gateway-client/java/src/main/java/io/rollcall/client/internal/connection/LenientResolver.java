package io.rollcall.client.internal.connection;

import io.grpc.EquivalentAddressGroup;
import io.grpc.HttpConnectProxiedSocketAddress;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.net.Route;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a gateway's address according to its {@link Route}. gRPC's own resolver refuses names such as Docker Compose's
 * {@code rollcall_gateway_1}, because {@link URI} follows RFC 2396 and is stricter than DNS (RFC 2181 §11).
 */
final class LenientResolver extends NameResolver {
    private final Target target;
    private final Executor executor;
    private final AtomicBoolean isResolving = new AtomicBoolean();
    private volatile @Nullable Listener2 listener;

    private LenientResolver(Target target, Executor executor) {
        this.target = target;
        this.executor = executor;
    }

    @SuppressWarnings("deprecation") // The alternative to nameResolverFactory is a registry that the whole JVM shares.
    static NettyChannelBuilder channelBuilder(Target target) {
        String name = "dns:///" + URLEncoder.encode(target.endpoint().toString(), StandardCharsets.UTF_8);
        return NettyChannelBuilder.forTarget(name).nameResolverFactory(new Factory() {
            @Override
            public NameResolver newNameResolver(URI uri, Args args) {
                return new LenientResolver(target, Objects.requireNonNull(args.getOffloadExecutor()));
            }

            @Override
            public String getDefaultScheme() {
                return "dns";
            }
        });
    }

    /**
     * Returns the HTTP/2 authority, which is normally {@code host:port}. If the host is not valid in a URI, gRPC cannot
     * split off the port, and would look for the whole string in the gateway's certificate. For such a host, the port
     * is omitted.
     */
    @Override
    public String getServiceAuthority() {
        HostPort address = target.address();
        return Host.isUriHost(address.host()) ? address.toString() : address.host();
    }

    @Override
    public void start(Listener2 listener) {
        this.listener = listener;
        refresh();
    }

    @Override
    public void refresh() {
        Listener2 current = listener;
        if (current != null && isResolving.compareAndSet(false, true)) {
            executor.execute(() -> {
                StatusOr<List<EquivalentAddressGroup>> addresses = lookUp();
                isResolving.set(false);
                current.onResult(ResolutionResult.newBuilder()
                        .setAddressesOrError(addresses)
                        .build());
            });
        }
    }

    private StatusOr<List<EquivalentAddressGroup>> lookUp() {
        try {
            return StatusOr.fromValue(
                    addresses(target.route()).map(EquivalentAddressGroup::new).toList());
        } catch (RuntimeException e) { // The application's ProxySelector and Authenticator can throw anything.
            return StatusOr.fromStatus(Status.UNAVAILABLE.withCause(e));
        }
    }

    private static Stream<SocketAddress> addresses(Route route) {
        HostPort hop = route.firstHop();
        List<InetAddress> found = Target.lookUp(hop);
        if (found.isEmpty()) {
            // If the name cannot be resolved, pass it to gRPC unresolved, so that the connection fails instead of the
            // lookup. For a failed lookup, gRPC would log a stack trace on every retry.
            return Stream.of(InetSocketAddress.createUnresolved(hop.host(), hop.port()));
        }
        return found.stream()
                .map(ip -> new InetSocketAddress(ip, hop.port()))
                .map(address -> route.proxy().isPresent() ? tunnel(route, address) : address);
    }

    private static SocketAddress tunnel(Route route, InetSocketAddress proxy) {
        HostPort server = route.server();
        HttpConnectProxiedSocketAddress.Builder tunnel = HttpConnectProxiedSocketAddress.newBuilder()
                .setProxyAddress(proxy)
                .setTargetAddress(InetSocketAddress.createUnresolved(server.host(), server.port()));
        route.proxyCredentials()
                .ifPresent(it -> tunnel.setUsername(it.getUserName()).setPassword(new String(it.getPassword())));
        return tunnel.build();
    }

    @Override
    public void shutdown() {
        listener = null;
    }
}
