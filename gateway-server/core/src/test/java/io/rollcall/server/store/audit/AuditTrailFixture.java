package io.rollcall.server.store.audit;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.testing.TestTicker;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A base class that gives each test its own audit log, without threads, and manually advanced clocks. */
public abstract class AuditTrailFixture {
    protected static final CallIdentity NODE_1 = new CallIdentity(
            new Caller.NodeCaller(new NamespaceName("alpha"), NodeId.of(1)),
            "spiffe://example.org/ns/alpha/node/1",
            "127.0.0.1:4711",
            "c0ffee",
            "token-1");

    @TempDir
    protected Path temp;

    protected final TestClock clock = new TestClock(TestLog.NOON);
    protected final TestTicker ticker = new TestTicker();
    protected TestLog log;
    protected AuditTrail trail;
    protected AuditRateLimiter limiter;

    @BeforeEach
    protected void openLog() throws Exception {
        log = TestLog.open(temp, clock, ticker);
        trail = log.audit.trail();
        limiter = log.audit.limiter();
    }

    @AfterEach
    protected void closeLog() throws Exception {
        log.close();
    }
}
