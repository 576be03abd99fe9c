package io.rollcall.client.internal.session;

import io.rollcall.client.LeaderReport;
import io.rollcall.client.Registration;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.client.legacy.DiscoverySession;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Adds a legacy node's bootstrap grant and leader reports to its session (B6). Thread-safe. */
public final class LegacySession extends RegisteredSession implements DiscoverySession {
    private final LegacyLeaderReports reports;
    private final @Nullable LegacyJoin join;

    public LegacySession(RetryingCalls calls, SessionLoop loop, SessionScheduler reportScheduler) {
        this(calls, loop, reportScheduler, null);
    }

    /** @param join the ready step through which the node entered its cluster, or null if it had none */
    public LegacySession(
            RetryingCalls calls, SessionLoop loop, SessionScheduler reportScheduler, @Nullable LegacyJoin join) {
        super(calls, loop);
        this.join = join;
        reports = new LegacyLeaderReports(calls, loop, reportScheduler);
        reports.start();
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
        reports.close();
        if (join != null) {
            join.close();
        }
    }
}
