package io.rollcall.server.access.transport;

import io.rollcall.net.Network;

/** A socket for a {@link HandshakeQueue}. */
record FakeSocket(Network client, boolean isDisconnected, Runnable onBegin, Runnable onRefuse)
        implements HandshakeQueue.NewSocket {
    FakeSocket(Network client, Runnable onBegin) {
        this(client, false, onBegin, () -> {
            throw new AssertionError("the socket was refused");
        });
    }

    @Override
    public void begin() {
        onBegin.run();
    }

    @Override
    public void refuse() {
        onRefuse.run();
    }
}
