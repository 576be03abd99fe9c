package io.rollcall.server.audit;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.https.TestTicker;
import io.rollcall.server.auth.identity.CallIdentity;
import io.rollcall.server.auth.identity.Caller;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.registry.AuditEnd;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A base class that gives each test its own audit log, access to the log's files, and manually advanced clocks. */
abstract class AuditTrailFixture {
    static final CallIdentity NODE_1 = new CallIdentity(
            new Caller.NodeCaller(new NamespaceName("alpha"), NodeId.of(1)),
            "spiffe://example.org/ns/alpha/node/1",
            "127.0.0.1:4711",
            "c0ffee",
            "token-1");

    @TempDir
    Path temp;

    final TestClock clock = new TestClock(LogDirectory.NOON);
    final TestTicker ticker = new TestTicker();
    final AuditRateLimiter limiter = new AuditRateLimiter(clock, ticker::read);
    LogDirectory directory;
    AuditTrail trail;

    @BeforeEach
    void openTrail() throws Exception {
        directory = new LogDirectory(temp.resolve("audit"));
        trail = open(directory, limiter);
    }

    @AfterEach
    void closeTrail() throws Exception {
        trail.close();
    }

    /** Opens an {@link AuditTrail} on the given directory, which may be new or already contain a log. */
    final AuditTrail open(LogDirectory directory, AuditRateLimiter limiter) throws Exception {
        return new AuditTrail(directory.open(AuditEnd.NONE), limiter, new Alarms(clock, namespace -> {}), clock);
    }
}
