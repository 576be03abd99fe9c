package io.rollcall.cli.supervisor;

import io.rollcall.client.GatewayException;
import io.rollcall.client.SessionListener;
import io.rollcall.client.internal.session.AdvertisedAddress;
import java.util.function.Consumer;

/** Logs the outages of a session. */
final class SessionEvents implements SessionListener {
    private final Consumer<String> log;

    SessionEvents(Consumer<String> log) {
        this.log = log;
    }

    @Override
    public void addressLost(String host) {
        log.accept(AdvertisedAddress.describeLoss(host));
    }

    @Override
    public void outage(GatewayException cause) {
        log.accept("cannot use the gateway; retrying: " + cause.getMessage());
    }

    @Override
    public void recovered() {
        log.accept("reconnected to the gateway");
    }

    @Override
    public void updateRefused(GatewayException cause) {
        log.accept("cannot publish the node's status: " + cause.getMessage());
    }
}
