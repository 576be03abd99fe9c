package io.rollcall.server.base.system;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.rollcall.server.base.threads.SharedTimer;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * Returns unused heap to the operating system while the process is nearly idle.
 *
 * <p>The JVM shrinks its heap only after it has collected the old generation, which it does only when that is filling
 * up. After a period of activity, the heap therefore keeps its size, and most of it holds garbage. G1's own periodic
 * collections do not help. They wait for a period without any young collection, which a running gateway never has, and
 * the JVM does not use G1 in a small container.
 *
 * <p>A full collection pauses the process for a few milliseconds per MiB of live data. It runs only while the gateway
 * has little to do, so a gateway with a large fleet never pauses for it. An idle gateway collects if its heap has
 * grown, and otherwise once an hour.
 */
public final class HeapTrimmer {
    static final Duration INTERVAL = Duration.ofSeconds(20);
    /** A process that has used at most this much CPU time in an interval counts as idle. */
    private static final Duration IDLE_CPU_TIME = INTERVAL.dividedBy(25);
    /** When nodes leave, their memory becomes garbage although the heap does not grow. */
    private static final long MAX_INTERVALS = Duration.ofHours(1).dividedBy(INTERVAL);

    private static final long MIN_GROWTH_BYTES = 32 << 20;

    private final Jvm jvm;
    private Duration lastCpuTime = Duration.ZERO;
    private long trimmedBytes;
    private long intervals;

    interface Jvm {
        Duration cpuTime();

        long committedHeapBytes();

        void trimHeap();
    }

    HeapTrimmer(Jvm jvm) {
        this.jvm = jvm;
    }

    /** Starts a daemon thread that runs until the process exits. Do not call this in a JVM that runs other programs. */
    public static void start() {
        new SharedTimer("heap-trimmer").repeat(new HeapTrimmer(new HotSpot())::check, INTERVAL);
    }

    void check() {
        boolean isIdle = jvm.cpuTime().minus(lastCpuTime).compareTo(IDLE_CPU_TIME) <= 0;
        boolean hasGrown = jvm.committedHeapBytes() - trimmedBytes > Math.max(MIN_GROWTH_BYTES, trimmedBytes / 4);
        intervals++;
        if (isIdle && (hasGrown || intervals >= MAX_INTERVALS)) {
            jvm.trimHeap();
            trimmedBytes = jvm.committedHeapBytes();
            intervals = 0;
        }
        lastCpuTime = jvm.cpuTime();
    }

    static final class HotSpot implements Jvm {
        private static final String MIN_FREE = "MinHeapFreeRatio";
        private static final String MAX_FREE = "MaxHeapFreeRatio";

        @Override
        public Duration cpuTime() {
            return Duration.ofNanos(ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                    .getProcessCpuTime());
        }

        @Override
        public long committedHeapBytes() {
            return Runtime.getRuntime().totalMemory();
        }

        /**
         * By default, a collection leaves up to 70% of the heap free. This one leaves the least that the JVM aims for.
         * The default is restored afterward, because a busy gateway would otherwise collect more often.
         */
        @Override
        public void trimHeap() {
            HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            String usual = options.getVMOption(MAX_FREE).getValue();
            options.setVMOption(MAX_FREE, options.getVMOption(MIN_FREE).getValue());
            try {
                System.gc();
            } finally {
                options.setVMOption(MAX_FREE, usual);
            }
        }
    }
}
