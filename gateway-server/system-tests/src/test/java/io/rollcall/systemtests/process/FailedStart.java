package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.rollcall.server.base.threads.Program;
import io.rollcall.systemtests.harness.GatewayBuilder;

/** Starts an in-process gateway whose startup is expected to fail. */
final class FailedStart {
    private FailedStart() {}

    /** Returns the error message that the gateway would print. */
    static String message(GatewayBuilder gateway) {
        Throwable failure = catchThrowable(() -> gateway.start().close());
        assertThat(failure).as("the startup failure").isNotNull();
        String message = Program.describe(failure);
        assertThat(message)
                .as("the failure is reported as a known problem, not as an internal error")
                .doesNotStartWith("unexpected ");
        return message;
    }
}
