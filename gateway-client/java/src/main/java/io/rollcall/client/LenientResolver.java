package io.rollcall.client;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the host names that gRPC's own resolver refuses, such as Docker Compose's {@code rollcall_gateway_1}. gRPC
 * parses a host with {@link URI}, which follows RFC 2396 and is stricter than DNS (RFC 2181 §11).
 */
final class LenientResolver extends NameResolver {
    private final HostPort address;
    private final Executor executor;
    private final AtomicBoolean isResolving = new AtomicBoolean();
    private volatile @Nullable Listener2 listener;

    private LenientResolver(HostPort address, Executor executor) {
        this.address = address;
        this.executor = executor;
    }

    /** Returns a channel builder for any valid host. It uses gRPC's own resolver if that resolver accepts the host. */
    @SuppressWarnings("deprecation") // The alternative to nameResolverFactory is a registry that the whole JVM shares.
    static NettyChannelBuilder channelBuilder(String host, int port) {
        if (Host.isUriHost(host)) {
            return NettyChannelBuilder.forAddress(host, port);
        }
        HostPort address = new HostPort(host, port);
        return NettyChannelBuilder.forTarget("dns:///" + address).nameResolverFactory(new Factory() {
            @Override
            public NameResolver newNameResolver(URI target, Args args) {
                return new LenientResolver(address, Objects.requireNonNull(args.getOffloadExecutor()));
            }

            @Override
            public String getDefaultScheme() {
                return "dns";
            }
        });
    }

    /**
     * Returns the HTTP/2 authority for an address. If gRPC cannot parse the host, it expects the whole authority in the
     * gateway's certificate, so the port is omitted for such a host.
     */
    static String authority(HostPort address) {
        return Host.isUriHost(address.host()) ? address.toString() : address.host();
    }

    @Override
    public String getServiceAuthority() {
        return authority(address);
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
            return StatusOr.fromValue(Stream.of(InetAddress.getAllByName(address.host()))
                    .map(ip -> new EquivalentAddressGroup(new InetSocketAddress(ip, address.port())))
                    .toList());
        } catch (UnknownHostException e) {
            return StatusOr.fromStatus(Status.UNAVAILABLE.withCause(e));
        }
    }

    @Override
    public void shutdown() {
        listener = null;
    }
}
