package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.view.NodeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * The capabilities and metadata that fit in a row of the node table. Nodes choose these values, so showing all of them
 * would let a tenant make a page tens of megabytes long. The node's own page shows everything.
 *
 * @param metadata the entries that fit, sorted by key so that the order does not change between refreshes
 * @param omittedMetadata the number of entries that do not fit
 */
public record NodeExcerpt(List<String> capabilities, List<Map.Entry<String, String>> metadata, int omittedMetadata) {
    private static final int MAX_ITEMS = 8;
    private static final int MAX_CHARACTERS = 256;
    private static final int MAX_TEXT_LENGTH = 80;

    public static NodeExcerpt of(NodeView node) {
        List<Map.Entry<String, String>> sorted = node.details().metadata().entrySet().stream()
                .filter(entry -> !node.details().isInternal(entry.getKey()))
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> Map.entry(shorten(entry.getKey()), shorten(entry.getValue())))
                .toList();
        var shown = fitting(
                sorted, entry -> entry.getKey().length() + entry.getValue().length());
        return new NodeExcerpt(
                fitting(
                        node.details().capabilities().stream()
                                .map(NodeExcerpt::shorten)
                                .toList(),
                        String::length),
                shown,
                sorted.size() - shown.size());
    }

    /** Returns the tags that describe the node's part in its cluster, if that differs from an ordinary member's. */
    public static List<String> roles(NodeView node) {
        List<String> roles = new ArrayList<>();
        if (node.bootstrapNode()) {
            roles.add("bootstrap");
        }
        if (!node.isLeaderEligible()) {
            roles.add("not leader-eligible");
        }
        return roles;
    }

    private static String shorten(String text) {
        if (text.length() <= MAX_TEXT_LENGTH) {
            return text;
        }
        boolean splitsSurrogatePair = Character.isLowSurrogate(text.charAt(MAX_TEXT_LENGTH));
        return text.substring(0, splitsSurrogatePair ? MAX_TEXT_LENGTH - 1 : MAX_TEXT_LENGTH) + "…";
    }

    private static <T> List<T> fitting(List<T> items, ToIntFunction<T> length) {
        List<T> shown = new ArrayList<>();
        int remaining = MAX_CHARACTERS;
        for (T item : items) {
            if (shown.size() < MAX_ITEMS && length.applyAsInt(item) <= remaining) {
                shown.add(item);
                remaining -= length.applyAsInt(item);
            }
        }
        return shown;
    }
}
