package io.rollcall.cli.supervisor;

import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeSession;
import io.rollcall.client.SessionState;
import io.rollcall.client.internal.session.AdvertisedAddress;
import io.rollcall.client.internal.session.HealthCalls;
import io.rollcall.client.internal.session.SessionEnds;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Runs a program that has no volume, and keeps it registered while its check passes and its machine has its address. The node is not leader-eligible,
 * so it never bootstraps or leads the namespace's cluster (B8).
 */
public final class ServiceSupervisor {
    /**
     * How often a service that keeps failing reports its failure to the gateway again. Without these reports, the
     * gateway would remove the service from the node list after {@code failed-retention}.
     */
    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(10);

    private final LocalNode node;
    private final Recipe recipe;
    private final AdvertisedAddress address = new AdvertisedAddress();
    private @Nullable NodeSession session;

    /** Whether the failure that the gateway shows for this service is the loss of its address. */
    private boolean isLossReported;

    /**
     * When a failure was last reported to the gateway. The initial value is the supervisor's start, so a new service
     * has one {@link #REPORT_INTERVAL} to pass its first check before it is reported as failed.
     */
    private long reportedAt = System.nanoTime();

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
                node.endpoint().update(check.health());
                if (session != null && session.state().isTerminal()) {
                    throw SupervisorException.refused(
                            session.state() == SessionState.REPLACED
                                    ? SessionEnds.REPLACED
                                    : "this node was evicted or revoked");
                }
                String host = node.description().host();
                if (address.isLost(host)) {
                    // The loss also breaks the connection to the gateway, so repeat the report until it has arrived.
                    if (!isLossReported || isReportDue()) {
                        node.log().accept(AdvertisedAddress.describeLoss(host));
                        isLossReported = reportFailure(AdvertisedAddress.describeLoss(host));
                    }
                } else if (!check.health().failure().isEmpty()) {
                    if (isLossReported || isReportDue()) {
                        isLossReported = false;
                        reportFailure(check.health().failure());
                    }
                } else if (check.isReady() && session == null) {
                    isLossReported = false;
                    register();
                    node.manager().reportStarted();
                }
            }
        } catch (SupervisorException e) {
            if (!Thread.currentThread().isInterrupted() && !server.hasFinished()) {
                reportFailure(String.valueOf(e.getMessage()));
            }
            throw e;
        } finally {
            node.endpoint().drain(server, this::deregister);
            server.stop(recipe.stopTimeout(), node.log());
        }
    }

    private boolean isReportDue() {
        return session != null || System.nanoTime() - reportedAt > REPORT_INTERVAL.toNanos();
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

    /**
     * Ends the service's session as failed, so that the cluster's health shows a failure and not an orderly stop (H2).
     * Returns whether the gateway has received the report.
     */
    private boolean reportFailure(String failure) {
        reportedAt = System.nanoTime();
        try {
            long incarnation = session == null
                    ? HealthCalls.registerForFailure(node.client(), node.description())
                    : session.registration().incarnation();
            HealthCalls.reportFailure(node.client(), incarnation, failure);
            return true;
        } catch (GatewayException e) {
            node.log().accept("cannot report the failure to the gateway: " + e.getMessage());
            return false;
        } finally {
            deregister();
        }
    }

    private void deregister() {
        if (session != null) {
            session.close();
            session = null;
        }
    }
}
