package io.rollcall.server.admin.node;

import com.google.common.collect.Comparators;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.text.NaturalOrder;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.regex.Pattern;

/**
 * The value of one metadata key at one node, prepared for sorting.
 *
 * @param number the value as a number, or empty if it is other text
 */
public record MetadataValue(String text, OptionalDouble number) {
    private static final Pattern DECIMAL = Pattern.compile("[-+]?+(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][-+]?+\\d++)?+");

    /** A loss that has diverged is printed like this by Python or Java. NaN sorts as the highest number. */
    private static final Map<String, Double> NOT_FINITE = Map.of(
            "nan", Double.NaN,
            "inf", Double.POSITIVE_INFINITY,
            "infinity", Double.POSITIVE_INFINITY,
            "-inf", Double.NEGATIVE_INFINITY,
            "-infinity", Double.NEGATIVE_INFINITY);

    private record Keyed(NodeRow row, Optional<MetadataValue> value) {}

    public static MetadataValue of(String text) {
        String trimmed = text.strip();
        Double number = DECIMAL.matcher(trimmed).matches()
                ? Double.valueOf(trimmed)
                : NOT_FINITE.get(trimmed.toLowerCase(Locale.ROOT));
        return new MetadataValue(text, number == null ? OptionalDouble.empty() : OptionalDouble.of(number));
    }

    /**
     * Sorts nodes by a key's value. In both directions, numbers come first, then other values, and then the nodes that
     * lack the key. Nodes with the same value keep their order.
     */
    static List<NodeRow> sort(List<NodeRow> rows, String key, boolean descending) {
        Comparator<MetadataValue> ascending = Comparator.comparingDouble(
                        (MetadataValue value) -> value.number.orElse(0))
                .thenComparing(MetadataValue::text, NaturalOrder::compare);
        Comparator<MetadataValue> order = Comparator.comparing((MetadataValue value) -> value.number.isEmpty())
                .thenComparing(descending ? ascending.reversed() : ascending);
        return rows.stream()
                .map(row -> new Keyed(row, row.metadata(key).map(MetadataValue::of)))
                .sorted(Comparator.comparing(Keyed::value, Comparators.emptiesLast(order)))
                .map(Keyed::row)
                .toList();
    }
}
