package io.rollcall.server.api.registry;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.protobuf.MessageLite;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.NodeQuery;
import org.jspecify.annotations.Nullable;

/**
 * Encodes node lists as protobuf. The registry stores nodes in small groups ({@link NodeMap.Leaf}), and the encoding of
 * each group is cached and shared by all replies. A cached encoding is updated when one of its nodes changes or when
 * its {@code last_seen} values are older than {@link RegistryMessages#CACHE_TTL_NANOS}. Thread-safe.
 */
public record NodeLists(RegistryMessages messages, Ticker ticker) {

    /**
     * Encodes the nodes of a query result as elements of a repeated protobuf field, whose field number is
     * {@code field}.
     */
    EncodedEntries entries(int field, NamespaceName namespace, NodeQuery.Result result) {
        EncodedEntries entries = new EncodedEntries();
        for (NodeQuery.NodeRange run : result.ranges()) {
            encoded(namespace, run.leaf()).addTo(entries, field, run.first(), run.end());
        }
        return entries;
    }

    /**
     * One part of a node list that is sent in several messages.
     *
     * @param entries the nodes, encoded with the field number {@link EncodedLeaf#FIELD}
     * @param lastId the node ID after which the next part starts. This is the highest ID in this part or, if this part
     *     is empty, the ID after which it started.
     * @param isComplete whether this is the last part
     */
    public record Part(EncodedEntries entries, int lastId, boolean isComplete) {}

    /**
     * Returns the next part of a node list. The part starts after the node id {@code after} and contains as many nodes
     * as fit into {@code maxBytes}.
     *
     * @param maxBytes the size limit of the part, in bytes
     * @param mayBeEmpty what to do if the first node already exceeds the limit: if true, return an empty part; if
     *     false, include that node anyway
     */
    public Part part(NamespaceName namespace, NodeMap nodes, int after, int maxBytes, boolean mayBeEmpty) {
        EncodedEntries entries = new EncodedEntries();
        int lastId = after;
        for (NodeMap.Leaf leaf : nodes.leavesAfter(after)) {
            EncodedLeaf encoded = encoded(namespace, leaf);
            int first = leaf.firstAfter(after);
            int end = encoded.endOfRangeWithin(first, maxBytes - entries.size());
            if (end == first && end < leaf.size() && entries.size() == 0 && !mayBeEmpty) {
                end++;
            }
            if (end > first) {
                encoded.addTo(entries, EncodedLeaf.FIELD, first, end);
                lastId = leaf.get(end - 1).id().value();
            }
            if (end < leaf.size()) {
                return new Part(entries, lastId, false);
            }
        }
        return new Part(entries, lastId, true);
    }

    private EncodedLeaf encoded(NamespaceName namespace, NodeMap.Leaf leaf) {
        EncodedLeaf.Source source = new EncodedLeaf.Source() {
            @Override
            public MessageLite withoutLastSeen(Node node) {
                return RegistryMessages.withoutLastSeen(node);
            }

            @Override
            public double lastSeen(Node node) {
                return messages.lastSeen(namespace, node);
            }
        };
        long now = ticker.read();
        return leaf.<EncodedLeaf>derived(before -> upToDate(leaf, before, now, source));
    }

    private static EncodedLeaf upToDate(
            NodeMap.Leaf leaf, @Nullable EncodedLeaf before, long now, EncodedLeaf.Source source) {
        if (before == null || !before.encodes(leaf)) {
            return EncodedLeaf.of(leaf, before, now, source);
        }
        return now - before.createdAtNanos() < RegistryMessages.CACHE_TTL_NANOS
                ? before
                : before.refreshed(now, source);
    }
}
