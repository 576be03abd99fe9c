package io.rollcall.server.access.transport;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds gRPC channels to any host that {@link HostPort} accepts. gRPC's own resolver refuses names that {@link URI}
 * does not consider host names, such as {@code etcd_1}, although DNS and Docker Compose allow them. It also logs a
 * stack trace for each failed lookup. These channels resolve names with {@link HostLookups} instead.
 */
public final class HostChannels {
    private static final String SCHEME = "rollcall-host";
    private static final String LOOKUP_FAILED = "cannot resolve the host name ";

    /**
     * The gRPC logger on which this class installs a filter. java.util.logging references loggers only weakly, so
     * without this field, the logger could be garbage-collected and the filter lost.
     */
    private static final Logger GRPC_LOG = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

    static {
        GRPC_LOG.setFilter(entry -> !isFailedLookup(entry));
        NameResolverRegistry.getDefaultRegistry().register(new Provider());
    }

    private HostChannels() {}

    public static NettyChannelBuilder builder(HostPort address) {
        return address.host().contains(":") || Host.isIpAddress(address.host())
                // Disable proxies, because gRPC would apply the JVM's proxy settings, which are meant for the gateway's
                // HTTPS requests and not for connections within a gateway cluster.
                ? NettyChannelBuilder.forAddress(address.host(), address.port()).proxyDetector(_ -> null)
                : NettyChannelBuilder.forTarget(SCHEME + ":///" + address);
    }

    /** Returns whether gRPC's log entry repeats a failure that {@link HostLookups} has already logged. */
    private static boolean isFailedLookup(LogRecord entry) {
        return Stream.ofNullable(entry.getParameters())
                .flatMap(Arrays::stream)
                .anyMatch(parameter -> parameter instanceof Status status
                        && String.valueOf(status.getDescription()).startsWith(LOOKUP_FAILED));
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

        /** Returns the lowest priority, so that gRPC keeps using its DNS resolver for targets that have no scheme. */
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
                return StatusOr.fromValue(HostLookups.resolve(address.host()).stream()
                        .map(found -> new EquivalentAddressGroup(new InetSocketAddress(found, address.port())))
                        .toList());
            } catch (UnknownHostException _) {
                return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription(LOOKUP_FAILED + address.host()));
            }
        }

        @Override
        public void shutdown() {
            // There is nothing to release. If a lookup is still running, the channel ignores its result.
        }
    }
}
