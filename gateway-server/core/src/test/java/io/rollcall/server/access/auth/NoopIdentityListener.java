package io.rollcall.server.access.auth;

import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;

/** A listener that ignores all events. */
public final class NoopIdentityListener implements IdentityListener {
    @Override
    public void connected(CallIdentity identity) {}

    @Override
    public void tokenAccepted(CallIdentity identity) {}

    @Override
    public void disconnected(CallIdentity identity, RefusedException reason) {}

    @Override
    public void keysFetched(NamespaceName namespace) {}

    @Override
    public void keysIgnored(NamespaceName namespace, int used, int ignored, List<String> reasons) {}

    @Override
    public void connectionLimitReached(String port, String address) {}

    @Override
    public void handshakeFailed(HandshakeFailure failure) {}
}
