package io.rollcall.server.console.history;

import io.rollcall.adminui.Samples;

/** The latest {@value #MOST} numbers; a new one replaces the oldest. Guarded by its owner. */
final class SampleRing {
    static final int MOST = 360;
    static final int BYTES = MOST * Integer.BYTES;

    private final int[] values = new int[MOST];
    private long added;

    void add(int value) {
        values[(int) (added++ % MOST)] = value;
    }

    Samples samples() {
        int[] ordered = new int[(int) Math.min(added, MOST)];
        for (int i = 0; i < ordered.length; i++) {
            ordered[i] = values[(int) ((added - ordered.length + i) % MOST)];
        }
        return Samples.of(ordered);
    }
}
