package io.rollcall.cli.supervisor;

import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeSession;
import io.rollcall.client.SessionState;
import org.jspecify.annotations.Nullable;

/** Runs a program without a volume, and lists it while its check passes. It takes no part in the bootstrap (B8). */
public final class ServiceSupervisor {
    private final LocalNode node;
    private final Recipe recipe;
    private @Nullable NodeSession session;

    public ServiceSupervisor(LocalNode node, Recipe recipe) {
        this.node = node;
        this.recipe = recipe;
    }

    /** Runs until the thread is interrupted, or a {@link SupervisorException} is thrown. */
    public void run() throws InterruptedException {
        HealthCheck check = new HealthCheck(recipe, node.log());
        Subprocess server = Subprocess.startServer(recipe.command(), node.variables());
        try {
            while (true) {
                server.requireRunningFor(check.delay());
                check.run(node.variables());
                if (session != null && session.state().isTerminal()) {
                    throw SupervisorException.refused(
                            session.state() == SessionState.REPLACED
                                    ? "another process has registered as this node; give each its own credentials"
                                    : "this node was evicted or revoked");
                }
                if (!check.isReady()) {
                    deregister();
                } else if (session == null) {
                    register();
                    node.manager().reportStarted();
                }
            }
        } finally {
            deregister();
            server.stop(recipe.stopTimeout(), node.log());
        }
    }

    private void register() {
        SessionEvents events = new SessionEvents(node.log());
        try {
            session = node.client().register(node.description(), events, recipe.checkTimeout());
            node.log().accept("registered as node " + node.id());
        } catch (GatewayException e) {
            events.outage(e); // The next successful check repeats the attempt.
        }
    }

    private void deregister() {
        if (session != null) {
            session.close();
            session = null;
        }
    }
}
