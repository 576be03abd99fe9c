package io.rollcall.server.store.etcd;

import com.google.common.base.Ticker;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.rollcall.server.access.transport.EtcdTransport;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds a connection to one etcd member at a time, and fails over to the next member. Thread-safe. */
final class EtcdChannels implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EtcdChannels.class);

    /** The maximum size of a response. gRPC's default of 4 MiB is too small for large range reads and transactions. */
    private static final int MAX_MESSAGE_BYTES = 1 << 30;

    private final EtcdAddress address;
    private final EtcdEndpoints endpoints;
    private final ConnectionBackoff backoff = new ConnectionBackoff(Ticker.systemTicker());

    /** How many unreachable members may still be skipped without waiting for the backoff. */
    private int remainingSkips;

    private @Nullable MemberAddress member;
    private @Nullable ManagedChannel open;
    private boolean isClosed;

    EtcdChannels(EtcdAddress address, EtcdEndpoints endpoints) {
        this.address = address;
        this.endpoints = endpoints;
    }

    /**
     * Returns the connection to the current etcd member, and opens one if there is none. The certificate files are read
     * again for each new connection, so that renewed certificates take effect.
     *
     * @throws EtcdException if the certificate or key files cannot be read, or no endpoint's host name can be resolved
     */
    ManagedChannel current() throws EtcdException {
        if (endpoints.all().isEmpty()) {
            endpoints.resolve(); // Later lookups run in the background.
        }
        return currentOrNext();
    }

    private synchronized ManagedChannel currentOrNext() throws EtcdException {
        if (open == null) {
            if (isClosed) {
                throw new EtcdException("the gateway is shutting down", true, new IllegalStateException());
            }
            MemberAddress next = endpoints.next(member);
            member = next;
            log.debug("connecting to etcd member {}", next);
            open = builder(next)
                    .intercept(new ClusterIdInterceptor(endpoints, next))
                    .build();
        }
        return open;
    }

    /**
     * Returns a builder for an additional connection to the given etcd member. Unlike {@link #current}, that connection
     * does not check the cluster ID in responses.
     */
    ManagedChannelBuilder<?> builder(MemberAddress to) throws EtcdException {
        if (to.socket().isUnresolved()) {
            String host = to.endpoint().host();
            throw new EtcdException("cannot resolve the host name " + host, false, new UnknownHostException(host));
        }
        try {
            return EtcdTransport.builder(to.endpoint(), to.socket(), address.ca(), address.certificate(), address.key())
                    .maxInboundMessageSize(MAX_MESSAGE_BYTES);
        } catch (IllegalArgumentException e) {
            throw new EtcdException(String.valueOf(e.getMessage()), true, e);
        }
    }

    /**
     * Switches to the next etcd member, unless another thread has already replaced the {@code failed} connection. During
     * a backoff, the connection stays in use, so calls report its real error, and succeed as soon as it recovers.
     */
    synchronized void failOver(ManagedChannel failed) {
        if (Objects.equals(open, failed) && mayLeave(failed)) {
            open = null;
            endpoints.failed(Objects.requireNonNull(member));
            failed.shutdown(); // lets other threads' in-flight calls finish
        }
    }

    /** Each attempt may pass all members once, so that a backoff is spent at a reachable member if there is one. */
    private boolean mayLeave(ManagedChannel failed) {
        if (remainingSkips > 0 && failed.getState(false) != ConnectivityState.READY) {
            remainingSkips--;
            return true;
        }
        if (!backoff.tryAttempt()) {
            return false;
        }
        remainingSkips = endpoints.all().size() - 1;
        return true;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (open != null) {
            open.shutdownNow();
            try {
                open.awaitTermination(2, TimeUnit.SECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
