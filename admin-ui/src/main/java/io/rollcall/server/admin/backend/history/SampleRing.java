package io.rollcall.server.admin.backend.history;

import io.rollcall.server.admin.view.Samples;
import org.jspecify.annotations.Nullable;

/** A ring buffer of the latest {@value #CAPACITY} samples. Callers must synchronize access. */
final class SampleRing {
    static final int CAPACITY = 360;
    static final int BYTES = CAPACITY * Integer.BYTES;

    /** Null while all samples have been zero, as in most rings of an idle namespace. */
    private int @Nullable [] values;

    private long added;

    void add(int value) {
        if (values == null && value != 0) {
            values = new int[CAPACITY];
        }
        if (values != null) {
            values[(int) (added % CAPACITY)] = value;
        }
        added++;
    }

    Samples samples() {
        int[] ordered = new int[(int) Math.min(added, CAPACITY)];
        for (int i = 0; values != null && i < ordered.length; i++) {
            ordered[i] = values[(int) ((added - ordered.length + i) % CAPACITY)];
        }
        return Samples.of(ordered);
    }
}
