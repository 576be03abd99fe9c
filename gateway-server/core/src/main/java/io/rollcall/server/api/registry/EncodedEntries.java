package io.rollcall.server.api.registry;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * A sequence of encoded protobuf fields, held as slices of byte arrays that are shared with other replies. The arrays
 * must not be modified. Not thread-safe.
 */
public final class EncodedEntries {
    private byte[][] arrays = new byte[4][];
    /**
     * The offsets of the slices, in pairs: slice {@code i} starts at {@code bounds[2 * i]} and ends at
     * {@code bounds[2 * i + 1]}.
     */
    private int[] bounds = new int[8];

    private int slices;
    private int bytes;

    /** Adds the bytes from {@code from} (inclusive) to {@code to} (exclusive). */
    public void add(byte[] array, int from, int to) {
        if (slices == arrays.length) {
            arrays = Arrays.copyOf(arrays, 2 * slices);
            bounds = Arrays.copyOf(bounds, 4 * slices);
        }
        arrays[slices] = array;
        bounds[2 * slices] = from;
        bounds[2 * slices + 1] = to;
        slices++;
        bytes += to - from;
    }

    /** Returns the total size of all slices, in bytes. */
    public int size() {
        return bytes;
    }

    void writeTo(OutputStream target) throws IOException {
        for (int slice = 0; slice < slices; slice++) {
            target.write(arrays[slice], bounds[2 * slice], bounds[2 * slice + 1] - bounds[2 * slice]);
        }
    }
}
