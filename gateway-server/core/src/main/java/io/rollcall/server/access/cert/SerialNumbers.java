package io.rollcall.server.access.cert;

import java.util.Map;
import java.util.List;
import java.util.stream.Collectors;
import java.nio.charset.StandardCharsets;
import java.math.BigInteger;
/**
 * A set of serial numbers that is smaller than its CRL. A {@code HashSet} would be up to five times as large as the CRL.
 *
 * @param byLength the sorted and concatenated encodings of each length, with one character for each byte
 */
record SerialNumbers(Map<Integer, String> byLength) {
    static final SerialNumbers NONE = new SerialNumbers(Map.of());

    static SerialNumbers of(List<BigInteger> serials) {
        return new SerialNumbers(serials.stream().map(SerialNumbers::encode).sorted()
                .collect(Collectors.groupingBy(String::length, Collectors.joining())));
    }

    private static String encode(BigInteger serial) {
        return new String(serial.toByteArray(), StandardCharsets.ISO_8859_1);
    }

    boolean contains(BigInteger serial) {
        String wanted = encode(serial);
        int length = wanted.length();
        String all = byLength.getOrDefault(length, "");
        int low = 0;
        int high = all.length() / length;
        while (low < high) {
            int middle = (low + high) / 2;
            if (all.substring(middle * length, (middle + 1) * length).compareTo(wanted) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return all.startsWith(wanted, low * length);
    }
}
