package io.rollcall.client.internal.session;

import io.grpc.Channel;
import io.rollcall.client.ClusterView;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.client.internal.concurrent.SystemScheduler;
import io.rollcall.client.internal.connection.ClientContext;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.connection.ReplyObserver;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.client.internal.watch.WatchLoop;
import io.rollcall.v1.RemoveNodeRequest;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * Holds the three parts of a cluster member (its heartbeat loop, its ready and leader reports, and its watch), and
 * passes the events of each part to the others. Thread-safe.
 */
public final class MemberSession {
    private final RetryingCalls calls;
    private final int nodeId;
    private final SessionLoop loop;
    private final MemberReports reports;
    private final WatchLoop watch;
    private final ReplyObserver observer;

    public MemberSession(
            ClientContext client, NodeDescription description, SessionOptions options, SessionListener listener) {
        calls = client.calls();
        nodeId = client.requireNodeId();
        if (options.hasDisk() && client.identity().isEphemeral()) {
            throw new IllegalStateException("node " + nodeId + " is ephemeral, but a member with a disk must keep"
                    + " its id; set ROLLCALL_CREDENTIALS to an empty directory, and use a join token that is not"
                    + " ephemeral. Build the client with hasDisk(true), so that it refuses this mistake before it uses"
                    + " the token");
        }
        if (options.hasDisk() && description.run().isPresent()) {
            throw new IllegalArgumentException("a named run cannot have an epoch file, because no further run could"
                    + " start without a reset; omit either the run or the epoch file");
        }
        // A member receives the node list through its watch, so the replies to its registrations need not include that
        // list. The exception is a legacy application, which reads the list from those replies.
        SessionOptions declared = options.withNodeList(listener instanceof LegacyListener);
        loop = new SessionLoop(client, description, declared, listener, new SystemScheduler(), new SecureRandom());
        reports = new MemberReports(calls, loop, new SystemScheduler(), new SecureRandom());
        watch = new WatchLoop(calls, new RunFilter(description.run()), new SystemScheduler(), new SecureRandom());
        observer = (revision, _) -> loop.onRevision(revision);
        watch.subscribe(this::onView, () -> {});
        if (listener instanceof LegacyListener legacy) {
            legacy.attach(loop);
        }
    }

    /** Creates the session of a member under {@code rollcall run}. */
    public static MemberSession supervised(
            Channel clientChannel, NodeDescription description, SessionListener listener) {
        return new MemberSession(
                GatewayChannel.contextOf(clientChannel), description, SessionOptions.SUPERVISED, listener);
    }

    /** Registers the node as joining, in the background. {@code onChange} runs whenever the session has changed. */
    public void start(Runnable onChange) {
        calls.addObserver(observer);
        loop.onAddressChange(reports::updateReadiness);
        watch.start();
        loop.startJoining(() -> {
            reports.sendSoon();
            view().ifPresent(this::checkRegistration);
            onChange.run();
            if (loop.state().isTerminal()) {
                watch.close();
            }
        });
    }

    private void onView(ClusterView view) {
        loop.onView(view);
        reports.onView(view, nodeId);
        checkRegistration(view);
    }

    /**
     * Sends a heartbeat at once if the view shows that the session has ended, because only the heartbeat's reply states
     * why it has ended. The check compares the view with the latest registration, so it must run whenever either of
     * them changes.
     */
    private void checkRegistration(ClusterView view) {
        if (loop.outage().isEmpty()
                && loop.latest()
                        .filter(known -> StartFinder.isOutdated(known, view))
                        .isPresent()) {
            loop.sendHeartbeatSoon();
        }
    }

    public SessionLoop loop() {
        return loop;
    }

    public MemberReports reports() {
        return reports;
    }

    public WatchLoop watch() {
        return watch;
    }

    public Optional<ClusterView> view() {
        return watch.view();
    }

    /** Deregisters the node. Never throws. */
    public void close() {
        leave(RemoveNodeRequest.newBuilder());
    }

    /** Like {@link #close}, but reports that the node will not return (H1). */
    public void retire() {
        leave(RemoveNodeRequest.newBuilder().setRetire(true));
    }

    /** Like {@link #close}, but reports that the node's server has failed (H2). */
    public void fail(String failure) {
        leave(HealthCalls.failure(failure));
    }

    private void leave(RemoveNodeRequest.Builder removal) {
        calls.removeObserver(observer);
        loop.closeAndLeave(removal);
        reports.close();
        watch.close();
    }
}
