package io.rollcall.systemtests.security;

import io.rollcall.systemtests.harness.InProcessGateway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs the isolation checks against a single gateway, which owns all namespaces. */
class IsolationIT extends IsolationChecks {
    private static InProcessGateway standalone;

    @BeforeAll
    static void start() throws Exception {
        standalone = InProcessGateway.start(dir, options());
        populate(standalone);
    }

    @AfterAll
    static void stop() {
        standalone.close();
    }
}
