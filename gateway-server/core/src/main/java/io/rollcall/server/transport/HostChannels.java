package io.rollcall.server.transport;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds gRPC channels to any host that {@link HostPort} accepts. gRPC's own resolver refuses names that {@link URI}
 * does not consider host names, such as {@code etcd_1}, although DNS and Docker Compose allow them.
 */
public final class HostChannels {
    private static final String SCHEME = "rollcall-host";

    static {
        NameResolverRegistry.getDefaultRegistry().register(new Provider());
    }

    private HostChannels() {}

    public static NettyChannelBuilder builder(HostPort address) {
        return Host.isUriHost(address.host())
                ? NettyChannelBuilder.forAddress(address.host(), address.port())
                : NettyChannelBuilder.forTarget(SCHEME + ":///" + address);
    }

    private static final class Provider extends NameResolverProvider {
        @Override
        public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
            return SCHEME.equals(target.getScheme())
                    ? new Resolver(HostPort.parse(target.getPath().substring(1), args.getDefaultPort()), args)
                    : null;
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        /** Returns the lowest priority, so that DNS remains the scheme of targets that have none. */
        @Override
        protected int priority() {
            return 0;
        }
    }

    /** Looks up the name when the channel first connects, and again whenever a connection fails. */
    private static final class Resolver extends NameResolver {
        private final HostPort address;
        private final Args args;
        private @Nullable Listener2 listener;

        Resolver(HostPort address, Args args) {
            this.address = address;
            this.args = args;
        }

        @Override
        public String getServiceAuthority() {
            return address.toString();
        }

        @Override
        public void start(Listener2 newListener) {
            listener = newListener;
            refresh();
        }

        @Override
        public void refresh() {
            Listener2 receiver = Objects.requireNonNull(listener);
            Objects.requireNonNull(args.getOffloadExecutor()).execute(() -> {
                ResolutionResult result = ResolutionResult.newBuilder()
                        .setAddressesOrError(lookUp())
                        .build();
                args.getSynchronizationContext().execute(() -> receiver.onResult2(result));
            });
        }

        private StatusOr<List<EquivalentAddressGroup>> lookUp() {
            try {
                return StatusOr.fromValue(Arrays.stream(InetAddress.getAllByName(address.host()))
                        .map(found -> new EquivalentAddressGroup(new InetSocketAddress(found, address.port())))
                        .toList());
            } catch (UnknownHostException e) {
                return StatusOr.fromStatus(Status.UNAVAILABLE
                        .withDescription("Unable to resolve host " + address.host())
                        .withCause(e));
            }
        }

        @Override
        public void shutdown() {
            // The resolver holds no resources, and the channel ignores a late result.
        }
    }
}
