package io.rollcall.systemtests.security;

import io.rollcall.systemtests.harness.InProcessGateway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** The checks at a gateway that decides itself. */
class IsolationIT extends IsolationChecks {
    private static InProcessGateway only;

    @BeforeAll
    static void start() throws Exception {
        only = InProcessGateway.start(dir, options());
        fill(only);
    }

    @AfterAll
    static void stop() {
        only.close();
    }
}
