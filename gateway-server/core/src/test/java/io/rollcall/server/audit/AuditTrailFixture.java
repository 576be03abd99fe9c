package io.rollcall.server.audit;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.https.TestTicker;
import io.rollcall.server.auth.identity.CallIdentity;
import io.rollcall.server.auth.identity.Caller;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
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
