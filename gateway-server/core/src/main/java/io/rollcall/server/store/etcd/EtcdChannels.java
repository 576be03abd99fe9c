package io.rollcall.server.store.etcd;

import io.grpc.ManagedChannel;
import io.rollcall.net.HostPort;
import io.rollcall.server.transport.EtcdTransport;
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
    private int member;
    private @Nullable ManagedChannel open;
    private boolean isClosed;

    EtcdChannels(EtcdAddress address) {
        this.address = address;
    }

    /**
     * Returns the current connection. Certificates are reloaded for each new connection, so that renewed certificates
     * take effect.
     *
     * @throws EtcdException if the certificate or key files cannot be read
     */
    synchronized ManagedChannel current() throws EtcdException {
        ManagedChannel channel = open;
        if (channel == null) {
            if (isClosed) {
                throw new EtcdException("the gateway is shutting down", true, new IllegalStateException());
            }
            channel = connect(address.members().get(member));
            open = channel;
        }
        return channel;
    }

    private ManagedChannel connect(HostPort endpoint) throws EtcdException {
        try {
            return EtcdTransport.builder(endpoint, address.ca(), address.certificate(), address.key())
                    .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                    .build();
        } catch (IllegalArgumentException e) {
            throw new EtcdException(String.valueOf(e.getMessage()), true, e);
        }
    }

    /** Switches to the next etcd member, unless another thread has already replaced the {@code failed} connection. */
    synchronized void failOver(ManagedChannel failed) {
        if (open == failed) {
            open = null;
            member = (member + 1) % address.members().size();
            log.debug("failing over to etcd member {}", address.members().get(member));
            failed.shutdown(); // lets other threads' in-flight calls finish
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        ManagedChannel last = open;
        if (last != null) {
            last.shutdownNow();
            try {
                last.awaitTermination(2, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
