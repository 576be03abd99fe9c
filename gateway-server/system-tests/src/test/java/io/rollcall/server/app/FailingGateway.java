package io.rollcall.server.app;

import io.rollcall.server.app.command.Serve;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.testing.ForwardingStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A main class that runs a gateway and makes selected threads fail once a trigger file exists. The failure is injected
 * through the gateway's clocks, because all of the gateway's shared threads read a clock regularly. The line "failing
 * now" is printed before each failure.
 *
 * <p>On an event loop thread, a clock read fails only while a caller is being authenticated. This lets the
 * error-reporting code read the clock afterward. In mode {@link FailureMode#HEAP}, clock reads fail outside
 * authentication as well.
 */
public final class FailingGateway {
    /** The environment variable that selects which threads fail. Its value is a prefix of the thread names. */
    public static final String THREAD = "FAIL_THREAD";

    /**
     * The environment variable that selects the kind of failure. Its value is the name of a {@link FailureMode}
     * constant.
     */
    public static final String MODE = "FAIL_HOW";

    /** The environment variable that holds the path of the trigger file. Failures begin once that file exists. */
    public static final String TRIGGER_FILE = "FAIL_WHEN";

    /**
     * The environment variable that sets the watchdog's timeout: a thread that is stuck for this many seconds is
     * considered hung.
     */
    public static final String WATCHDOG_SECONDS = "FAIL_LIMIT";

    private final String thread = System.getenv(THREAD);
    private final FailureMode mode = FailureMode.valueOf(System.getenv(MODE));
    private final boolean failsOnlyInAuthentication = "gateway-net".equals(thread) && mode != FailureMode.HEAP;
    private volatile boolean isTriggered;

    /** The kind of failure to inject. */
    public enum FailureMode {
        /** Every clock read fails as if the heap were exhausted. */
        HEAP(() -> {
            throw new OutOfMemoryError("Java heap space");
        }),
        /** Every clock read fails as if direct memory were exhausted. */
        DIRECT(() -> {
            throw new OutOfMemoryError("Cannot reserve 4194304 bytes of direct buffer memory (allocated: 1, limit: 2)");
        }),
        /** Every clock read throws an error that simulates a bug. */
        BUG(() -> {
            throw new StackOverflowError("in a test");
        }),
        /** The clock read never returns. */
        HANGS(() -> sleep(Long.MAX_VALUE)),
        /** The store's commits take five seconds. */
        SLOW_STORE(() -> {}),
        /** A background thread fills the heap and swallows the {@link OutOfMemoryError}. */
        FULL_HEAP(() -> {});

        private final Runnable failure;

        FailureMode(Runnable failure) {
            this.failure = failure;
        }
    }

    public static void main(String[] arguments) {
        FailingGateway failing = new FailingGateway();
        Thread waiter = new Thread(failing::awaitTrigger, "test");
        waiter.setDaemon(true);
        waiter.start();
        int limit = Integer.parseInt(System.getenv(WATCHDOG_SECONDS));
        Dependencies dependencies = new Dependencies();
        dependencies.clock = failing.new FailingClock();
        dependencies.ticker = failing::nanos;
        dependencies.storeDecorator = store -> failing.new SlowStore(store);
        dependencies.watchdogLimit = limit;
        Serve.run(arguments, config -> Gateway.start(config, dependencies));
    }

    private static void sleep(long seconds) {
        try {
            TimeUnit.SECONDS.sleep(seconds);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void awaitTrigger() {
        Path triggerFile = Path.of(System.getenv(TRIGGER_FILE));
        while (!Files.exists(triggerFile)) {
            try {
                Thread.sleep(20);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
        isTriggered = true;
        if (mode == FailureMode.FULL_HEAP) {
            System.out.println("failing now");
            List<byte[]> retained = new ArrayList<>();
            for (int size = 1 << 20; size >= 1 << 10; size >>= 1) {
                fillHeap(retained, size);
            }
            sleep(Long.MAX_VALUE);
            retained.clear();
        }
    }

    private static void fillHeap(List<byte[]> retained, int size) {
        try {
            while (true) {
                retained.add(new byte[size]);
            }
        } catch (OutOfMemoryError full) {
            Thread.onSpinWait(); // Swallow the error, as a careless library might.
        }
    }

    private void maybeFail() {
        if (isTriggered
                && Thread.currentThread().getName().startsWith(thread)
                && (!failsOnlyInAuthentication || isAuthenticating())) {
            System.out.println("failing now");
            mode.failure.run();
        }
    }

    private static boolean isAuthenticating() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith(".IdentityInterceptor")));
    }

    private long nanos() {
        maybeFail();
        return System.nanoTime();
    }

    private final class FailingClock extends Clock {
        private final Clock clock = Clock.systemUTC();

        @Override
        public Instant instant() {
            maybeFail();
            return clock.instant();
        }

        @Override
        public ZoneId getZone() {
            return clock.getZone();
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }

    private final class SlowStore extends ForwardingStore {
        SlowStore(RegistryStore store) {
            super(store);
        }

        @Override
        public void commit(List<NamespaceChanges> batch) throws IOException {
            if (isTriggered && mode == FailureMode.SLOW_STORE) {
                sleep(5);
            }
            super.commit(batch);
        }
    }
}
