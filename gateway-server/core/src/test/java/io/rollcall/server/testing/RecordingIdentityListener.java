package io.rollcall.server.testing;

import io.grpc.Attributes;
import io.rollcall.server.access.auth.IdentityListener;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.cert.PresentedCertificate;
import io.rollcall.server.access.grpc.ConnectionIdentifier;
import io.rollcall.server.base.error.RefusalListener;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Records {@link IdentityListener} events and refused calls as short strings that tests can assert on. Thread-safe. */
public final class RecordingIdentityListener implements IdentityListener, RefusalListener {
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final List<CallIdentity> identities = new CopyOnWriteArrayList<>();
    private volatile Consumer<HandshakeFailure> onHandshakeFailed = _ -> {};

    /** Sets an action that runs on the event loop after each failed handshake. */
    public void onHandshakeFailed(Consumer<HandshakeFailure> action) {
        onHandshakeFailed = action;
    }

    /** Returns the descriptions of the recorded events, in order. */
    public List<String> events() {
        return events;
    }

    /** Returns the caller identity of each recorded event, in order. Events without a caller are skipped. */
    public List<CallIdentity> identities() {
        return identities;
    }

    @Override
    public void connected(CallIdentity identity) {
        identities.add(identity);
        events.add("connected");
    }

    @Override
    public void tokenAccepted(CallIdentity identity) {
        identities.add(identity);
        events.add("token " + identity.tokenId());
    }

    @Override
    public void disconnected(CallIdentity identity, RefusedException reason) {
        identities.add(identity);
        events.add("disconnected " + reason.refusal());
    }

    @Override
    public void keysFetched(NamespaceName namespace) {
        events.add("keys fetched for " + namespace);
    }

    @Override
    public void keysIgnored(NamespaceName namespace, int used, int ignored, List<String> reasons) {
        events.add(namespace + " uses " + used + " keys and ignores " + ignored + ": " + reasons);
    }

    @Override
    public void connectionLimitReached(String port, String address) {
        identities.add(CallIdentity.unknown(address));
        events.add("connection limit reached");
    }

    @Override
    public void handshakeFailed(HandshakeFailure failure) {
        PresentedCertificate presented = failure.certificate();
        String certificate =
                presented == null ? "" : " certificate " + presented.serial() + " of '" + presented.claimedId() + "'";
        events.add("handshake " + failure.reason() + certificate + ": " + failure.detail());
        onHandshakeFailed.accept(failure);
    }

    @Override
    public void onRefused(Attributes connection, String method, RefusedException refusal) {
        identities.add(ConnectionIdentifier.identityOf(connection));
        events.add(method + " " + refusal.refusal());
    }
}
