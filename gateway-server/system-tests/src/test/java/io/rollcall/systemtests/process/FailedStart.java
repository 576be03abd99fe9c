package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.rollcall.server.watchdog.Program;
import io.rollcall.systemtests.harness.GatewayBuilder;

/** Starts a gateway in this JVM that must refuse to start. */
final class FailedStart {
    private FailedStart() {}

    /** Returns what the program would print. */
    static String message(GatewayBuilder gateway) {
        Throwable failure = catchThrowable(() -> gateway.start().close());
        assertThat(failure).as("the failure of the start").isNotNull();
        String message = Program.sentence(failure);
        assertThat(message).as("a refusal, not the report of a defect").doesNotStartWith("unexpected ");
        return message;
    }
}
