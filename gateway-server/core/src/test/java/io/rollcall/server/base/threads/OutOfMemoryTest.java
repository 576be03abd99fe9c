package io.rollcall.server.base.threads;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

/** Tests which errors cause the process to exit, and that nothing can prevent the exit. */
class OutOfMemoryTest {
    private static final String NIO_MESSAGE =
            "Cannot reserve 4194304 bytes of direct buffer memory (allocated: 1, limit: 2)";

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final List<Integer> exits = new ArrayList<>();

    private static final class NettyOutOfMemoryError extends OutOfMemoryError {
        private static final long serialVersionUID = 1;

        NettyOutOfMemoryError() {
            super("failed to allocate 4194304 byte(s) of direct memory");
        }
    }

    @BeforeEach
    void arm() {
        OutOfMemory.arm(new OutOfMemory(err, exits::add));
    }

    @AfterEach
    void disarm() {
        OutOfMemory.arm(null);
    }

    @Test
    void withAJsonLog_theExitMessageIsJson() throws IOException {
        OutOfMemory.reportAsJson();

        OutOfMemory.exitIfOutOfMemory(new OutOfMemoryError("Java heap space"));

        assertThat(new ObjectMapper().readTree(err.toByteArray()).get("message").asString())
                .startsWith("The gateway is out of memory");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Java heap space",
                "GC overhead limit exceeded",
                "Metaspace",
                "Requested array size exceeds VM limit",
                "in a test"
            })
    void heapExhaustion_exitsTheProcess_onAnyThread(String message) {
        OutOfMemory.exitIfOutOfMemory(new OutOfMemoryError(message));
        assertThat(OutOfMemory.exitOrRefuse(new OutOfMemoryError(message))).isFalse();

        assertThat(exits).containsExactly(3, 3);
        assertThat(err.toString(StandardCharsets.US_ASCII))
                .startsWith("The gateway is out of memory and is exiting with code 3.");
    }

    @Test
    void anErrorWithoutAMessage_exitsTheProcess() {
        OutOfMemory.exitIfOutOfMemory(new OutOfMemoryError());
        assertThat(exits).containsExactly(3);
    }

    @Test
    void aWrappedError_isDetected() {
        OutOfMemory.exitIfOutOfMemory(
                new CompletionException(new IllegalStateException(new OutOfMemoryError("Java heap space"))));
        assertThat(exits).containsExactly(3);
    }

    @Test
    void offHeapExhaustionInACall_failsOnlyThatCall() {
        for (OutOfMemoryError error : List.of(
                new OutOfMemoryError(NIO_MESSAGE),
                new NettyOutOfMemoryError(),
                new OutOfMemoryError(
                        "unable to create native thread: possibly out of memory or process/resource limits reached"))) {
            assertThat(OutOfMemory.exitOrRefuse(error)).isTrue();
            assertThat(OutOfMemory.exitOrRefuse(new CompletionException(error))).isTrue();
        }
        assertThat(exits).isEmpty();
    }

    @Test
    void offHeapExhaustionInASharedThread_exitsTheProcess() {
        OutOfMemory.exitIfOutOfMemory(new OutOfMemoryError(NIO_MESSAGE));
        OutOfMemory.exitIfOutOfMemory(new NettyOutOfMemoryError());
        assertThat(exits).containsExactly(3, 3);
    }

    @Test
    void otherErrors_doNotExitTheProcess() {
        for (Throwable other : List.of(
                new StackOverflowError(), new LinkageError("x"), new IOException("x"), new AssertionError("x"))) {
            OutOfMemory.exitIfOutOfMemory(other);
            assertThat(OutOfMemory.exitOrRefuse(other)).isFalse();
        }
        assertThat(exits).isEmpty();
    }

    @Test
    void aFailedMessageWrite_doesNotPreventTheExit() {
        OutOfMemory.arm(new OutOfMemory(
                new OutputStream() {
                    @Override
                    public void write(int b) throws IOException {
                        throw new IOException("Broken pipe");
                    }
                },
                exits::add));
        OutOfMemory.exitIfOutOfMemory(new OutOfMemoryError("Java heap space"));
        assertThat(exits).contains(3);
    }

    /** Simulates standard error being a full pipe, so that writing the exit message blocks. */
    @Test
    void aBlockedMessageWrite_doesNotPreventTheExit() {
        List<Integer> exitsDuringWrite = new ArrayList<>();
        OutOfMemory.arm(new OutOfMemory(
                new OutputStream() {
                    @Override
                    public void write(int b) {}

                    @Override
                    public void write(byte[] bytes) {
                        OutOfMemory.haltIfExitIsBlocked(); // simulates the watchdog's next periodic check
                        exitsDuringWrite.addAll(exits);
                    }
                },
                exits::add));
        OutOfMemory.haltIfExitIsBlocked();
        assertThat(exits).as("no exit before an error occurs").isEmpty();
        OutOfMemory.exitIfOutOfMemory(new OutOfMemoryError("Java heap space"));
        assertThat(exitsDuringWrite).containsExactly(3);
    }

    @Test
    void whenNotArmed_theProcessDoesNotExit() {
        OutOfMemory.arm(null);
        OutOfMemory.exitIfOutOfMemory(new OutOfMemoryError("Java heap space"));
        assertThat(OutOfMemory.exitOrRefuse(new OutOfMemoryError("Java heap space")))
                .isFalse();
        assertThat(exits).isEmpty();
    }

    @Test
    void theExitPath_allocatesNothing() throws IOException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int[] exitCode = {0};
        try (FileOutputStream devNull = new FileOutputStream("/dev/null")) {
            OutOfMemory.arm(new OutOfMemory(devNull, code -> exitCode[0] = code));
            OutOfMemoryError error = new OutOfMemoryError("Java heap space");
            IllegalStateException outer = new IllegalStateException(error);
            long used = 0;
            // Repeat the measurement and keep only the last result, because the first run allocates memory to load
            // classes.
            for (int i = 0; i < 3; i++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                OutOfMemory.exitIfOutOfMemory(outer);
                OutOfMemory.exitOrRefuse(error);
                used = threads.getCurrentThreadAllocatedBytes() - before;
            }
            assertThat(used).isZero();
            assertThat(exitCode[0]).isEqualTo(3);
        }
    }
}
