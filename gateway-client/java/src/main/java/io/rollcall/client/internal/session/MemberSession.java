package io.rollcall.client.internal.session;

import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.client.internal.concurrent.SystemScheduler;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.connection.ReplyObserver;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.client.internal.watch.WatchLoop;
import java.security.SecureRandom;
import java.util.Optional;

/** Connects a member's session, its reports and its watch, so that each reacts to the others. Thread-safe. */
public final class MemberSession {
    private final RetryingCalls calls;
    private final int nodeId;
    private final SessionLoop loop;
    private final MemberReports reports;
    private final WatchLoop watch;
    private final ReplyObserver observer;

    public MemberSession(GatewayClient client, NodeDescription description, boolean hasDisk, SessionListener listener) {
        calls = GatewayChannel.callsOf(client);
        nodeId = client.nodeId().orElseThrow();
        if (hasDisk && GatewayChannel.identityOf(client).isEphemeral()) {
            throw new IllegalStateException("node " + nodeId + " is ephemeral, but a member with a disk must keep"
                    + " its id; enroll an empty credentials directory with a join token that is not ephemeral");
        }
        loop = new SessionLoop(calls, nodeId, description, listener, new SystemScheduler(), new SecureRandom());
        loop.setHasDisk(hasDisk);
        reports = new MemberReports(calls, loop, new SystemScheduler(), new SecureRandom());
        watch = new WatchLoop(calls, new SystemScheduler(), new SecureRandom());
        observer = (revision, reply) -> loop.onRevision(revision);
        watch.subscribe(this::onView, () -> {});
    }

    /** Registers the node as joining, in the background. {@code onChange} runs whenever the session has changed. */
    public void start(Runnable onChange) {
        calls.addObserver(observer);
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

    /** Called whenever the session or the view has changed, because either may be the first to do so. */
    private void checkRegistration(ClusterView view) {
        if (loop.outage().isEmpty()
                && loop.latest()
                        .filter(known -> StartFinder.isOutdated(known, view))
                        .isPresent()) {
            loop.sendHeartbeatSoon(); // The response states why the session has ended.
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
        calls.removeObserver(observer);
        loop.closeAndLeave();
        reports.close();
        watch.close();
    }
}
