package io.rollcall.server.admin.namespace;

import com.google.common.collect.Comparators;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.rollcall.protocol.Adapters;
import io.rollcall.server.admin.node.MetadataValue;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.registry.NodeDetails;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Chooses the metadata keys that get a column in the node table. A page that has columns names them in its links and
 * its refreshes, so that they stay.
 */
final class MetadataColumns {
    static final String PARAMETER = "column";
    static final int MAX_COLUMNS = 4;

    private static final Comparator<Candidate> BEST_FIRST = Comparator.comparing((Candidate it) -> !it.isNumeric())
            .thenComparingInt(it -> -it.nodes())
            .thenComparingInt(it -> -it.distinctValues())
            .thenComparing(Candidate::key);

    /** @param nodes the number of nodes that have the key */
    private record Candidate(String key, int nodes, int distinctValues, boolean isNumeric) {}

    private MetadataColumns() {}

    /** @throws BadRequestResponse if the request names too many columns, or a key that cannot be one */
    static List<String> requested(Context ctx) {
        List<String> keys = ctx.queryParams(PARAMETER).stream().distinct().toList();
        if (keys.size() > MAX_COLUMNS || !keys.stream().allMatch(MetadataColumns::fitsHeader)) {
            throw new BadRequestResponse(PARAMETER + ": invalid keys (expected: at most " + MAX_COLUMNS
                    + " metadata keys of 1 to " + NodeExcerpt.MAX_TEXT_LENGTH + " characters)");
        }
        return keys;
    }

    /** Returns keys whose values differ between the registered nodes, numeric ones first. */
    static List<String> choose(List<NodeRow> rows) {
        List<NodeDetails> nodes = rows.stream()
                .flatMap(row -> row.registration().stream())
                .map(NodeView::details)
                .toList();
        Map<String, Multiset<String>> values = new HashMap<>();
        for (NodeDetails node : nodes) {
            node.metadata().forEach((key, value) -> {
                if (!Adapters.isInternalKey(key, node.capabilities())) {
                    values.computeIfAbsent(key, _ -> HashMultiset.create()).add(value);
                }
            });
        }
        return values.entrySet().stream()
                .filter(entry -> fitsHeader(entry.getKey()))
                .map(entry -> candidate(entry.getKey(), entry.getValue()))
                .filter(it -> it.distinctValues() > 1 || it.nodes() < nodes.size())
                .collect(Comparators.least(MAX_COLUMNS, BEST_FIRST))
                .stream()
                .map(Candidate::key)
                .toList();
    }

    private static Candidate candidate(String key, Multiset<String> values) {
        return new Candidate(key, values.size(), values.elementSet().size(), areMostlyNumbers(values.stream()));
    }

    /** A few nodes may have a placeholder such as "None" while the others already report numbers. */
    static boolean areMostlyNumbers(Stream<String> values) {
        return values.mapToInt(value -> MetadataValue.of(value).number().isPresent() ? 1 : -1)
                        .sum()
                > 0;
    }

    static boolean fitsHeader(String key) {
        return !key.isEmpty() && key.length() <= NodeExcerpt.MAX_TEXT_LENGTH && key.equals(key.strip());
    }
}
