package io.rollcall.server.admin.view;

import java.util.Arrays;
import java.util.Collection;
import java.util.stream.IntStream;

/** A series of values measured at equal intervals, oldest first. The last value is the current one. Immutable. */
public final class Samples {
    private final int[] values;

    private Samples(int[] values) {
        this.values = values;
    }

    public static Samples of(int... values) {
        return new Samples(values.clone());
    }

    public int size() {
        return values.length;
    }

    public int get(int index) {
        return values[index];
    }

    public IntStream stream() {
        return Arrays.stream(values);
    }

    /** Returns the newest value, or 0 if the series is empty. */
    public int last() {
        return values.length == 0 ? 0 : values[values.length - 1];
    }

    /** Returns the largest value, or 0 if no value is positive. */
    public int largest() {
        return Math.max(0, Arrays.stream(values).max().orElse(0));
    }

    /**
     * Returns the element-wise sum of several series, aligned at their newest values. Shorter series are padded with
     * leading zeros.
     */
    public static Samples sum(Collection<Samples> all) {
        int[] sum = new int[all.stream().mapToInt(Samples::size).max().orElse(0)];
        for (Samples series : all) {
            int offset = sum.length - series.size();
            for (int i = 0; i < series.size(); i++) {
                sum[offset + i] += series.values[i];
            }
        }
        return new Samples(sum);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Samples samples && Arrays.equals(values, samples.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        return Arrays.toString(values);
    }
}
