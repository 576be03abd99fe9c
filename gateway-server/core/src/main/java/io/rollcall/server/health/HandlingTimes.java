package io.rollcall.server.health;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SingleWriterRecorder;

/**
 * How long the calls of an interval took, from a microsecond to a minute. Any thread records; one thread reads.
 *
 * <p>Each thread has a recorder of its own: the event loops would otherwise wait for each other's counters in every call.
 */
public final class HandlingTimes {
    private static final long LONGEST = TimeUnit.MINUTES.toMicros(1);
    private static final int DIGITS = 2;
    private static final double PERCENTILE = 99;

    private final List<SingleWriterRecorder> recorders = new CopyOnWriteArrayList<>();
    private final ThreadLocal<SingleWriterRecorder> own = ThreadLocal.withInitial(this::recorder);

    private SingleWriterRecorder recorder() {
        SingleWriterRecorder recorder = new SingleWriterRecorder(LONGEST, DIGITS);
        recorders.add(recorder);
        return recorder;
    }

    void record(long nanos) {
        own.get().recordValue(Math.min(LONGEST, TimeUnit.NANOSECONDS.toMicros(nanos)));
    }

    /** Returns within how many microseconds 99 of 100 calls ended since it was asked last; -1: there was none. */
    public int micros99() {
        Histogram interval = new Histogram(LONGEST, DIGITS);
        recorders.forEach(recorder -> interval.add(recorder.getIntervalHistogram()));
        return interval.getTotalCount() == 0 ? -1 : (int) interval.getValueAtPercentile(PERCENTILE);
    }
}
