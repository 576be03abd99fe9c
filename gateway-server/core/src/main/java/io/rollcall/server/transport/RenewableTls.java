package io.rollcall.server.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import io.rollcall.server.identity.CertificateFacts;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * A TLS context whose certificate can be replaced: each new connection uses the current context and keeps it. gRPC
 * takes one context when its server is built, so this one delegates to another. Thread-safe.
 */
final class RenewableTls extends SslContext {
    private record Shown(SslContext context, List<CertificateFacts> certificates) {}

    private volatile Shown shown;

    /** @param certificates the context's, its own first */
    RenewableTls(SslContext first, List<CertificateFacts> certificates) {
        this.shown = new Shown(first, certificates);
    }

    void renew(SslContext next, List<CertificateFacts> certificates) {
        shown = new Shown(next, certificates);
    }

    List<CertificateFacts> certificates() {
        return shown.certificates;
    }

    private SslContext context() {
        return shown.context;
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
    @SuppressWarnings("deprecation") // abstract in netty's class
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
