package io.rollcall.server.admin.namespace;

import com.google.common.collect.Maps;
import io.rollcall.protocol.Adapters;
import io.rollcall.server.admin.view.NodeView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * The tags and metadata that fit in a row of the node table. Nodes choose these values, so showing all of them would let
 * a tenant make a page tens of megabytes long. The node's own page shows everything.
 *
 * @param cells the value in each metadata column, which is empty if the node lacks the key
 * @param metadata the other entries that fit, sorted by key so that the order does not change between refreshes
 */
public record NodeExcerpt(
        List<String> cells,
        List<String> tags,
        int omittedTags,
        List<Map.Entry<String, String>> metadata,
        int omittedMetadata) {
    static final int MAX_TEXT_LENGTH = 80;
    private static final int MAX_ITEMS = 8;
    private static final int MAX_CHARACTERS = 256;
    private static final int MAX_CELL_LENGTH = MAX_CHARACTERS / MetadataColumns.MAX_COLUMNS;

    /** All that the table may show of a node. Rollcall's own metadata keys are left out. */
    record Details(List<String> tags, Map<String, String> metadata) {
        static final Details NONE = new Details(List.of(), Map.of());

        static Details of(NodeView node) {
            List<String> tags = new ArrayList<>();
            if (node.bootstrapNode()) {
                tags.add("bootstrap");
            }
            if (!node.isLeaderEligible()) {
                tags.add("not leader-eligible");
            }
            List<String> capabilities = node.details().capabilities();
            tags.addAll(capabilities);
            return new Details(
                    tags,
                    Maps.filterKeys(node.details().metadata(), key -> !Adapters.isInternalKey(key, capabilities)));
        }

        /** Returns what all of the nodes have in common. A single node shares nothing. */
        static Details sharedBy(List<Details> nodes) {
            if (nodes.size() < 2) {
                return NONE;
            }
            List<String> tags = new ArrayList<>(nodes.getFirst().tags);
            Map<String, String> metadata = new HashMap<>(nodes.getFirst().metadata);
            for (Details node : nodes) {
                tags.retainAll(node.tags);
                metadata.entrySet().removeIf(entry -> !entry.getValue().equals(node.metadata.get(entry.getKey())));
            }
            return new Details(tags, metadata);
        }
    }

    /** @param shared what the page shows once for all rows */
    static NodeExcerpt of(Details node, List<String> columns, Details shared) {
        List<String> cells = columns.stream()
                .map(key -> shorten(node.metadata().getOrDefault(key, ""), MAX_CELL_LENGTH))
                .toList();
        List<String> tags = node.tags().stream()
                .filter(tag -> !shared.tags().contains(tag))
                .map(tag -> shorten(tag, MAX_TEXT_LENGTH))
                .toList();
        List<Map.Entry<String, String>> others = node.metadata().entrySet().stream()
                .filter(entry ->
                        !columns.contains(entry.getKey()) && !shared.metadata().containsKey(entry.getKey()))
                .sorted(Map.Entry.comparingByKey())
                .map(entry ->
                        Map.entry(shorten(entry.getKey(), MAX_TEXT_LENGTH), shorten(entry.getValue(), MAX_TEXT_LENGTH)))
                .toList();
        List<String> shownTags = fitting(tags, String::length, MAX_ITEMS, MAX_CHARACTERS);
        List<Map.Entry<String, String>> shown = fitting(
                others,
                entry -> entry.getKey().length() + entry.getValue().length(),
                MAX_ITEMS - cells.size(),
                MAX_CHARACTERS - cells.stream().mapToInt(String::length).sum());
        return new NodeExcerpt(cells, shownTags, tags.size() - shownTags.size(), shown, others.size() - shown.size());
    }

    /** Returns whether there is anything to show besides the cells. */
    public boolean hasDetails() {
        return !tags.isEmpty() || !metadata.isEmpty() || omittedMetadata > 0;
    }

    private static String shorten(String text, int maxLength) {
        if (text.length() <= maxLength) {
            return text;
        }
        boolean splitsSurrogatePair = Character.isLowSurrogate(text.charAt(maxLength));
        return text.substring(0, splitsSurrogatePair ? maxLength - 1 : maxLength) + "…";
    }

    private static <T> List<T> fitting(List<T> items, ToIntFunction<T> length, int maxItems, int maxCharacters) {
        List<T> shown = new ArrayList<>();
        int remaining = maxCharacters;
        for (T item : items) {
            if (shown.size() < maxItems && length.applyAsInt(item) <= remaining) {
                shown.add(item);
                remaining -= length.applyAsInt(item);
            }
        }
        return shown;
    }
}
