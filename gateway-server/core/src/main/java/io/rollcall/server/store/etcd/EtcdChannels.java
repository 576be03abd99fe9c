package io.rollcall.server.store.etcd;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.rollcall.net.HostPort;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection to one member of etcd at a time, and to the next one when that fails. Thread-safe. */
final class EtcdChannels implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EtcdChannels.class);

    /** Beyond gRPC's own 4 MiB: pages of rows, and transactions that change many. */
    private static final int LARGEST_MESSAGE = 1 << 30;

    private final EtcdAddress address;
    private int member;
    private @Nullable ManagedChannel open;
    private boolean isOver;

    EtcdChannels(EtcdAddress address) {
        this.address = address;
    }

    /**
     * Returns the present connection. Certificates are read anew with each, so that renewed ones are used.
     *
     * @throws EtcdException if the files cannot be read
     */
    synchronized ManagedChannel present() throws EtcdException {
        ManagedChannel channel = open;
        if (channel == null) {
            if (isOver) {
                throw new EtcdException("the gateway is shutting down", true, new IllegalStateException());
            }
            channel = connect(address.members().get(member));
            open = channel;
        }
        return channel;
    }

    private ManagedChannel connect(HostPort to) throws EtcdException {
        try {
            return Grpc.newChannelBuilder(to.toString(), credentials())
                    .maxInboundMessageSize(LARGEST_MESSAGE)
                    .build();
        } catch (IOException | IllegalArgumentException e) {
            throw new EtcdException(
                    "etcd-ca, etcd-certificate or etcd-key cannot be read (" + e.getMessage() + ")", true, e);
        }
    }

    private ChannelCredentials credentials() throws IOException {
        if (address.ca().isEmpty()) {
            return InsecureChannelCredentials.create();
        }
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder()
                .trustManager(address.ca().get().toFile());
        if (address.certificate().isPresent()) {
            tls.keyManager(
                    address.certificate().get().toFile(),
                    address.key().orElseThrow().toFile());
        }
        return tls.build();
    }

    /** Uses the next member from now on, unless somebody else has already left this one. */
    synchronized void leave(ManagedChannel failed) {
        if (open == failed) {
            open = null;
            member = (member + 1) % address.members().size();
            log.debug("etcd: the next member is {}", address.members().get(member));
            failed.shutdown(); // calls of others on it may still succeed
        }
    }

    @Override
    public synchronized void close() {
        isOver = true;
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
