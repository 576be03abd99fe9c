package io.rollcall.server.console;

import io.grpc.stub.StreamObserver;
import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.peer.PeerConsoleServiceGrpc.PeerConsoleServiceImplBase;
import io.rollcall.server.error.Replies;

/** Executes administrator actions that other gateways forward from their consoles. Thread-safe. */
public final class ForwardedActionService extends PeerConsoleServiceImplBase {
    private final RegistryActions actions;

    public ForwardedActionService(RegistryActions actions) {
        this.actions = actions;
    }

    @Override
    public void act(AdministratorAction action, StreamObserver<ActionOutcome> reply) {
        Replies.send(reply, actions.act(action), outcome -> outcome);
    }
}
