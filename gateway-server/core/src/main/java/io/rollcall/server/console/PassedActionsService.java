package io.rollcall.server.console;

import io.grpc.stub.StreamObserver;
import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.peer.PeerConsoleServiceGrpc.PeerConsoleServiceImplBase;
import io.rollcall.server.failure.Replies;

/** Takes what administrators do at the consoles of other gateways. Thread-safe. */
public final class PassedActionsService extends PeerConsoleServiceImplBase {
    private final RegistryActions actions;

    public PassedActionsService(RegistryActions actions) {
        this.actions = actions;
    }

    @Override
    public void act(AdministratorAction action, StreamObserver<ActionOutcome> reply) {
        Replies.send(reply, actions.act(action), outcome -> outcome);
    }
}
