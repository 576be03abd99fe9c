package io.rollcall.server.identity.grpc;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.identity.CertificateRefusedException;
import io.rollcall.server.identity.PeerTrust;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Lets only gateways of this cluster call: those whose certificate is valid still, and that run by what the store says.
 * Checks each call and each message of a stream, so that a gateway which is withdrawn is shut out at once.
 */
public final class PeerInterceptor extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<PeerTrust.Peer> PEER = Attributes.Key.create("rollcall-peer");

    private final PeerTrust trust;
    private final Predicate<String> isRunning;

    /** @param isRunning whether a gateway with this SPIFFE ID runs */
    public PeerInterceptor(PeerTrust trust, Predicate<String> isRunning) {
        this.trust = trust;
        this.isRunning = isRunning;
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        SSLSession session = transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            X509Certificate[] chain = session == null
                    ? new X509Certificate[0]
                    : Arrays.copyOf(
                            session.getPeerCertificates(),
                            session.getPeerCertificates().length,
                            X509Certificate[].class);
            return transport.toBuilder().set(PEER, trust.identify(chain)).build();
        } catch (CertificateRefusedException | SSLPeerUnverifiedException e) {
            return transport; // its calls are refused
        }
    }

    private void require(Attributes connection) {
        PeerTrust.Peer peer = connection.get(PEER);
        if (peer == null) {
            throw Refusal.CERTIFICATE_REQUIRED.because("this port is for gateways of this cluster");
        }
        peer.require();
        if (!isRunning.test(peer.id())) {
            throw Refusal.NOT_PERMITTED.because("no gateway with this certificate is on record in the shared store");
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        require(call.getAttributes());
        ServerCall.Listener<Q> service = next.startCall(call, headers);
        return new SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onMessage(Q message) {
                require(call.getAttributes());
                super.onMessage(message);
            }
        };
    }
}
