package io.rollcall.server.admin.backend.history;

import io.rollcall.server.admin.view.Samples;

/** A ring buffer of the latest {@value #CAPACITY} samples. Callers must synchronize access. */
final class SampleRing {
    static final int CAPACITY = 360;
    static final int BYTES = CAPACITY * Integer.BYTES;

    private final int[] values = new int[CAPACITY];
    private long added;

    void add(int value) {
        values[(int) (added++ % CAPACITY)] = value;
    }

    Samples samples() {
        int[] ordered = new int[(int) Math.min(added, CAPACITY)];
        for (int i = 0; i < ordered.length; i++) {
            ordered[i] = values[(int) ((added - ordered.length + i) % CAPACITY)];
        }
        return Samples.of(ordered);
    }
}
