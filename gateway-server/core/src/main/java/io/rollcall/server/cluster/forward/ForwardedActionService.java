package io.rollcall.server.cluster.forward;

import io.grpc.stub.StreamObserver;
import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.peer.PeerConsoleServiceGrpc.PeerConsoleServiceImplBase;
import io.rollcall.server.base.error.Replies;

/** Executes administrator actions that other gateways forward from their consoles. Thread-safe. */
final class ForwardedActionService extends PeerConsoleServiceImplBase {
    private final ActionHandler actions;

    ForwardedActionService(ActionHandler actions) {
        this.actions = actions;
    }

    @Override
    public void act(AdministratorAction action, StreamObserver<ActionOutcome> reply) {
        Replies.send(reply, actions.act(action), outcome -> outcome);
    }
}
