package io.rollcall.client.internal.session;

import com.google.protobuf.Message;
import io.rollcall.client.LeaderReport;
import io.rollcall.client.Registration;
import io.rollcall.client.Revision;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.connection.ReplyObserver;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.client.legacy.DiscoverySession;
import io.rollcall.v1.HeartbeatResponse;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Adds a legacy node's bootstrap grant and leader reports to its session (B6). Thread-safe. */
public final class LegacySession extends RegisteredSession implements DiscoverySession {
    private final LegacyLeaderReports reports;
    private final @Nullable LegacyJoin join;
    private final RetryingCalls calls;
    private final ReplyObserver registryObserver = this::onReply;

    public LegacySession(RetryingCalls calls, SessionLoop loop, SessionScheduler reportScheduler) {
        this(calls, loop, reportScheduler, null);
    }

    /** @param join the ready step through which the node entered its cluster, or null if it had none */
    public LegacySession(
            RetryingCalls calls, SessionLoop loop, SessionScheduler reportScheduler, @Nullable LegacyJoin join) {
        super(calls, loop);
        this.calls = calls;
        this.join = join;
        reports = new LegacyLeaderReports(calls, loop, reportScheduler);
        reports.start();
        calls.addObserver(registryObserver);
    }

    /**
     * Makes the node present its epoch once a heartbeat shows that the gateway was restored or has lost its data. That
     * gateway may not know the node's cluster, and would otherwise let another node create a second one (B7, B11).
     */
    private void onReply(Revision revision, Message reply) {
        Registration latest = loop.current();
        if (reply instanceof HeartbeatResponse
                && !revision.registryId().equals(latest.revision().registryId())) {
            loop.presentEpoch(latest.epoch());
        }
    }

    @Override
    public Registration registration() {
        return join == null ? loop.current() : join.forApplication(loop.current());
    }

    @Override
    public boolean isBootstrap() {
        return registration().bootstrap();
    }

    @Override
    public LeaderReport reportLeader(int leaderId, OptionalLong term) {
        return reports.report(leaderId, term);
    }

    @Override
    public void markJoined() {
        loop.setMemberOfEpoch(registration().epoch());
    }

    @Override
    public void close() {
        super.close();
        calls.removeObserver(registryObserver);
        reports.close();
        if (join != null) {
            join.close();
        }
    }
}
