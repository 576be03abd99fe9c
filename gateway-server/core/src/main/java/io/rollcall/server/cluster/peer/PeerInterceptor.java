package io.rollcall.server.cluster.peer;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.rollcall.peer.PeerReplicaServiceGrpc;
import io.rollcall.server.access.cert.CertificateRefusedException;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusalListener;
import io.rollcall.server.base.error.RefusedException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Admits only calls from gateways of this gateway cluster. The calling gateway must have a valid certificate, and a
 * membership record in etcd that shows that it is running. Every call and every stream message is checked, so a revoked
 * gateway loses access immediately.
 *
 * <p>The {@link ReplicaComparison} service does not require the membership record. A gateway that is cut off from etcd
 * calls that service to learn whether it has missed a change. Its membership record expires during such an outage, so
 * requiring the record would refuse the gateways that need the service.
 */
final class PeerInterceptor extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<PeerTrust.Peer> PEER = Attributes.Key.create("rollcall-peer");

    private final PeerTrust trust;
    private final Predicate<String> isRunning;
    private final RefusalListener refusals;

    /**
     * @param isRunning tests whether a gateway with the given SPIFFE ID is running
     * @param refusals the listener for calls that are refused because they do not come from a valid, running gateway
     */
    PeerInterceptor(PeerTrust trust, Predicate<String> isRunning, RefusalListener refusals) {
        this.refusals = refusals;
        this.trust = trust;
        this.isRunning = isRunning;
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        SSLSession session = transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            Certificate[] sent = session == null ? new Certificate[0] : session.getPeerCertificates();
            X509Certificate[] chain = Arrays.copyOf(sent, sent.length, X509Certificate[].class);
            return transport.toBuilder().set(PEER, trust.identify(chain)).build();
        } catch (CertificateRefusedException | SSLPeerUnverifiedException _) {
            return transport; // Without the PEER attribute, all calls on this connection are refused.
        }
    }

    private void admit(ServerCall<?, ?> call) {
        try {
            requireValidPeer(call.getAttributes(), call.getMethodDescriptor());
        } catch (RefusedException e) {
            refusals.onRefused(call.getAttributes(), call.getMethodDescriptor().getFullMethodName(), e);
            throw e;
        }
    }

    private void requireValidPeer(Attributes connection, MethodDescriptor<?, ?> method) {
        PeerTrust.Peer peer = connection.get(PEER);
        if (peer == null) {
            throw Refusal.CERTIFICATE_REQUIRED.because("the peer port accepts only gateways of this gateway cluster");
        }
        peer.requireValid();
        if (!isRunning.test(peer.id()) && !PeerReplicaServiceGrpc.SERVICE_NAME.equals(method.getServiceName())) {
            throw Refusal.NOT_PERMITTED.because(peer.id() + " is not a running member of this gateway cluster");
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        admit(call);
        ServerCall.Listener<Q> service = next.startCall(call, headers);
        return new SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onMessage(Q message) {
                admit(call);
                super.onMessage(message);
            }
        };
    }
}
