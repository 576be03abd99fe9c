package io.rollcall.cli.supervisor;

import io.rollcall.client.GatewayException;
import io.rollcall.client.SessionListener;
import io.rollcall.client.SessionState;
import java.util.function.Consumer;

/** Logs the outages of a session, and turns its end into the supervisor's exit. */
final class SessionEvents implements SessionListener {
    private final Consumer<String> log;

    SessionEvents(Consumer<String> log) {
        this.log = log;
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

    static void requireOpen(SessionState state) {
        if (state.isTerminal()) {
            throw SupervisorException.refused(
                    state == SessionState.REPLACED
                            ? "another process has registered as this node; give each its own credentials"
                            : "this node was evicted or revoked");
        }
    }
}
