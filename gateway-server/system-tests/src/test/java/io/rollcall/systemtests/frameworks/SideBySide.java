package io.rollcall.systemtests.frameworks;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.DynamicTest;
import org.opentest4j.TestAbortedException;

/** Runs scenarios that mostly wait at the same time, and reports each as a test of its own. */
final class SideBySide implements AutoCloseable {
    private final ExecutorService threads = Executors.newCachedThreadPool();

    interface Scenario {
        void run() throws Exception;
    }

    /** Starts the scenario now, and returns a test that waits for its outcome. */
    DynamicTest start(String name, Scenario scenario) {
        Future<?> outcome = threads.submit(() -> {
            scenario.run();
            return null;
        });
        return DynamicTest.dynamicTest(name, () -> {
            try {
                outcome.get();
            } catch (ExecutionException e) {
                // Surefire reports only the index of a dynamic test, so the message includes the name.
                Throwable cause = e.getCause();
                throw cause instanceof TestAbortedException ? cause : new AssertionError(name + ": " + cause, cause);
            }
        });
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
