package io.rollcall.server.access.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import io.rollcall.server.access.cert.CertificateInfo;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * A TLS context whose certificate can be replaced at runtime. gRPC does not allow changing the TLS context of a running
 * server, so this class delegates to an inner context that can be replaced. Each connection keeps the inner context
 * that was current when the connection was opened. This class is thread-safe.
 */
public final class ReloadableSslContext extends SslContext {
    private record ActiveContext(SslContext context, List<CertificateInfo> certificates) {}

    private volatile ActiveContext active;

    /** @param certificates the certificate chain that {@code initial} presents, leaf first */
    public ReloadableSslContext(SslContext initial, List<CertificateInfo> certificates) {
        this.active = new ActiveContext(initial, certificates);
    }

    public void replace(SslContext next, List<CertificateInfo> certificates) {
        active = new ActiveContext(next, certificates);
    }

    List<CertificateInfo> certificates() {
        return active.certificates;
    }

    private SslContext context() {
        return active.context;
    }

    @Override
    public boolean isClient() {
        return false;
    }

    @Override
    public List<String> cipherSuites() {
        return context().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // The method is deprecated but abstract in SslContext.
    public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return context().applicationProtocolNegotiator();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return context().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
        return context().newEngine(allocator, peerHost, peerPort);
    }

    @Override
    public SSLSessionContext sessionContext() {
        return context().sessionContext();
    }
}
