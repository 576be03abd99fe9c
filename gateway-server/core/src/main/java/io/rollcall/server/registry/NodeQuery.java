package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A filter for listing nodes.
 *
 * @param statuses the statuses to match; an empty set matches active and suspected nodes
 * @param capabilities the required capabilities; a node matches only if it has all of them
 * @param exceptId the id of a node to exclude, or {@link NodeId#NONE} to exclude none
 */
public record NodeQuery(Set<NodeStatus> statuses, Set<String> capabilities, int exceptId) {
    private static final Set<NodeStatus> LIVE = Set.of(NodeStatus.ACTIVE, NodeStatus.SUSPECTED);

    public NodeQuery {
        statuses = statuses.isEmpty() ? LIVE : Set.copyOf(statuses);
        capabilities = Set.copyOf(capabilities);
    }

    /** Returns a query for all nodes whose lease has not expired, except the node with the given id. */
    public static NodeQuery liveExcept(int exceptId) {
        return new NodeQuery(LIVE, Set.of(), exceptId);
    }

    /**
     * A range of consecutive matching nodes within one leaf (a small group of nodes in the {@link NodeMap}), from index
     * {@code first} (inclusive) to {@code end} (exclusive).
     */
    public record NodeRange(NodeMap.Leaf leaf, int first, int end) {}

    /**
     * One page of matching nodes.
     *
     * @param ranges the matching nodes, ordered by id
     * @param examined the number of nodes that were examined to build this page, including nodes that did not match
     * @param lastId the highest id in the page, or {@link NodeId#NONE} if the page is empty
     * @param hasMore whether more matching nodes follow this page
     */
    public record Result(List<NodeRange> ranges, int examined, int lastId, boolean hasMore) {}

    /**
     * Returns up to {@code limit} matching nodes with an id greater than {@code afterId}, ordered by id.
     *
     * @param afterId the last id of the previous page, or {@link NodeId#NONE} for the first page
     */
    public Result find(NamespaceState state, int afterId, long limit) {
        Search search = new Search(limit);
        if (limit > 0) {
            for (NodeMap.Leaf leaf : state.nodes().leavesAfter(afterId)) {
                int first = leaf.firstAfter(afterId);
                if (capabilities.isEmpty() && leaf.hasOnly(statuses)) {
                    search.addAll(leaf, first);
                } else {
                    search.addMatching(leaf, first);
                }
                if (search.hasMore) {
                    break;
                }
            }
        }
        return new Result(search.ranges, search.examined, search.lastId, search.hasMore);
    }

    private final class Search {
        private final List<NodeRange> ranges = new ArrayList<>();
        private long remaining;
        private int examined;
        private int lastId = NodeId.NONE;
        private boolean hasMore;

        Search(long limit) {
            this.remaining = limit;
        }

        /**
         * Adds the nodes of a leaf from index {@code first} onward, skipping only the node {@code exceptId}. The caller
         * must already know that every node in the leaf passes the status and capability filters.
         */
        void addAll(NodeMap.Leaf leaf, int first) {
            int except = exceptId == NodeId.NONE ? -1 : leaf.indexOf(NodeId.of(exceptId));
            if (except < first) {
                addRange(leaf, first, leaf.size());
                return;
            }
            addRange(leaf, first, except);
            if (!hasMore) {
                examined++;
                addRange(leaf, except + 1, leaf.size());
            }
        }

        void addMatching(NodeMap.Leaf leaf, int first) {
            int start = first;
            for (int i = first; i < leaf.size(); i++) {
                if (!matches(leaf.get(i))) {
                    addRange(leaf, start, i);
                    examined++;
                    start = i + 1;
                } else if (i - start >= remaining) {
                    break; // The page is full, and this node belongs to the next page.
                }
            }
            addRange(leaf, start, leaf.size());
        }

        /**
         * Adds a leaf's nodes from index {@code first} (inclusive) to {@code end} (exclusive) to the result, stopping
         * when the page is full.
         */
        private void addRange(NodeMap.Leaf leaf, int first, int end) {
            if (hasMore || first == end) {
                return;
            }
            int last = first + (int) Math.min(end - first, remaining);
            hasMore = last < end;
            examined += last - first + (hasMore ? 1 : 0);
            remaining -= last - first;
            if (first < last) {
                ranges.add(new NodeRange(leaf, first, last));
                lastId = leaf.get(last - 1).id().value();
            }
        }
    }

    private boolean matches(Node node) {
        return node.id().value() != exceptId && statuses.contains(node.status()) && hasAllCapabilities(node);
    }

    /**
     * Returns whether the node has all required capabilities. A node may list a capability more than once, so only
     * distinct matches are counted.
     */
    private boolean hasAllCapabilities(Node node) {
        List<String> nodeCapabilities = node.details().capabilities();
        if (nodeCapabilities.size() < capabilities.size()) {
            return false;
        }
        if (capabilities.size() <= 1) {
            return nodeCapabilities.containsAll(capabilities);
        }
        Set<String> matched = new HashSet<>(capabilities.size() * 2);
        for (String capability : nodeCapabilities) {
            if (capabilities.contains(capability)) {
                matched.add(capability);
            }
        }
        return matched.size() == capabilities.size();
    }
}
