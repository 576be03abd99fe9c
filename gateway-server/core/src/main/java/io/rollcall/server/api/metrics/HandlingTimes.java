package io.rollcall.server.api.metrics;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SingleWriterRecorder;

/**
 * A histogram of call durations, with a range of one microsecond to one minute. Reading the histogram resets it. Any
 * thread may record durations, but only one thread may read.
 *
 * <p>Each thread writes to its own recorder. If the event loop threads shared a recorder, they would contend for the
 * recorder's counters on every call.
 */
public final class HandlingTimes {
    private static final long MAX_MICROS = TimeUnit.MINUTES.toMicros(1);
    private static final int SIGNIFICANT_DIGITS = 2;
    private static final double PERCENTILE = 99;

    private final List<SingleWriterRecorder> recorders = new CopyOnWriteArrayList<>();
    private final ThreadLocal<SingleWriterRecorder> threadRecorder = ThreadLocal.withInitial(this::recorder);

    private SingleWriterRecorder recorder() {
        SingleWriterRecorder recorder = new SingleWriterRecorder(MAX_MICROS, SIGNIFICANT_DIGITS);
        recorders.add(recorder);
        return recorder;
    }

    void record(long nanos) {
        threadRecorder.get().recordValue(Math.min(MAX_MICROS, TimeUnit.NANOSECONDS.toMicros(nanos)));
    }

    /**
     * Returns the 99th percentile of the durations recorded since the previous read, in microseconds. Returns -1 if no
     * durations were recorded.
     */
    public int p99Micros() {
        Histogram interval = new Histogram(MAX_MICROS, SIGNIFICANT_DIGITS);
        recorders.forEach(recorder -> interval.add(recorder.getIntervalHistogram()));
        return interval.getTotalCount() == 0 ? -1 : (int) interval.getValueAtPercentile(PERCENTILE);
    }
}
