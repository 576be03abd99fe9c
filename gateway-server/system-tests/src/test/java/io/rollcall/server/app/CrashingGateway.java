package io.rollcall.server.app;

import io.rollcall.server.app.command.Serve;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.testing.ForwardingStore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A main class that runs a gateway and crashes it during a store commit, to simulate a machine failure.
 * {@link #CRASH_AT} selects which commit crashes, and at which point.
 */
public final class CrashingGateway {
    /**
     * The environment variable that selects the crash. For example, {@code AFTER_WRITE:7} crashes after the seventh
     * commit is written.
     */
    public static final String CRASH_AT = "CRASH_AT";

    public static final int EXIT_CODE = 86;

    /** The line that is printed when the commit blocks at {@link Point#BEFORE_WRITE}. */
    public static final String BLOCKED = "The commit is blocked";

    private final Point point;
    private final AtomicInteger commitsLeft;

    private CrashingGateway(Point point, int commit) {
        this.point = point;
        this.commitsLeft = new AtomicInteger(commit);
    }

    /** The point in a commit at which the gateway crashes. */
    public enum Point {
        /**
         * Nothing has been written yet. The commit blocks here until the test kills the process. If the gateway has
         * wrongly replied before writing, blocking allows enough time for that reply to reach the test.
         *
         * <p>At the other crash points, the process halts immediately. Any write that the gateway has wrongly postponed
         * is then lost, which the test detects.
         */
        BEFORE_WRITE,
        /** The changes have been written to the store but are not yet visible to readers. */
        AFTER_WRITE,
        /**
         * The changes have been written and are visible to readers, and watchers may have been notified. The callers
         * that requested the changes have not received a reply yet.
         */
        BEFORE_REPLY
    }

    public static void main(String[] arguments) {
        String[] spec = System.getenv(CRASH_AT).split(":");
        CrashingGateway crash = new CrashingGateway(Point.valueOf(spec[0]), Integer.parseInt(spec[1]));
        Dependencies dependencies = new Dependencies();
        dependencies.storeDecorator = store -> crash.new CrashingStore(store);
        dependencies.extraListeners = List.of((_, _, _) -> crash.crashIfDue(Point.BEFORE_REPLY));
        Serve.run(arguments, config -> Gateway.start(config, dependencies));
    }

    private void crashIfDue(Point reached) {
        if (reached == point && commitsLeft.decrementAndGet() == 0) {
            if (point == Point.BEFORE_WRITE) {
                System.out.println(BLOCKED);
                new Semaphore(0).acquireUninterruptibly();
            }
            Runtime.getRuntime().halt(EXIT_CODE);
        }
    }

    private final class CrashingStore extends ForwardingStore {
        CrashingStore(RegistryStore store) {
            super(store);
        }

        @Override
        public void commit(List<NamespaceChanges> batch) throws IOException {
            crashIfDue(Point.BEFORE_WRITE);
            super.commit(batch);
            crashIfDue(Point.AFTER_WRITE);
        }
    }
}
