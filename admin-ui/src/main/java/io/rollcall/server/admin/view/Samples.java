package io.rollcall.server.admin.view;

import com.google.common.primitives.ImmutableIntArray;
import java.util.stream.IntStream;

/** A series of values measured at equal intervals, oldest first. The last value is the current one. Immutable. */
public record Samples(ImmutableIntArray values) {

    public static Samples of(int... values) {
        return new Samples(ImmutableIntArray.copyOf(values));
    }

    public int size() {
        return values.length();
    }

    public int get(int index) {
        return values.get(index);
    }

    public IntStream stream() {
        return values.stream();
    }

    /** Returns the newest value, or 0 if the series is empty. */
    public int last() {
        return values.length() == 0 ? 0 : values.get(values.length() - 1);
    }

    /** Returns the largest value, or 0 if no value is positive. */
    public int largest() {
        return Math.max(0, values.stream().max().orElse(0));
    }
}
