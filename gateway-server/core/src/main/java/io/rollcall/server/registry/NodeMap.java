package io.rollcall.server.registry;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import io.rollcall.server.base.identity.NodeId;
import java.util.AbstractCollection;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The nodes of a namespace, ordered by id. This is a persistent (immutable) tree map whose values, called leaves, are
 * groups of at most {@value Leaf#MAX_SIZE} nodes. Each leaf is keyed by its lowest node id. For example:
 *
 * <pre>
 *   key 1:   leaf with nodes 1, 2, 5
 *   key 9:   leaf with nodes 9, 10, 31
 *   key 40:  leaf with node 40
 * </pre>
 *
 * An update copies the affected leaf and its path to the root of the tree, and shares all other leaves with the
 * previous map. Data that is cached per leaf, such as the wire encoding of its nodes, therefore needs to be recomputed
 * only when that leaf changes. See {@link Leaf#derived}.
 *
 * <p>Thread-safe. An update takes time logarithmic in the number of nodes and copies at most {@value Leaf#MAX_SIZE}
 * references.
 */
public final class NodeMap {
    private static final NodeMap EMPTY = new NodeMap(TreePMap.empty(), 0);

    /** The leaves, each keyed by its lowest node id. The id ranges of the leaves do not overlap. */
    private final TreePMap<NodeId, Leaf> leaves;

    private final int size;

    private NodeMap(TreePMap<NodeId, Leaf> leaves, int size) {
        this.leaves = leaves;
        this.size = size;
    }

    public static NodeMap empty() {
        return EMPTY;
    }

    /**
     * Builds a map from the given nodes. This is faster than calling {@link #plus} for each node, which would copy a
     * leaf every time.
     *
     * @param ascending the nodes in ascending id order, without duplicate ids
     */
    public static NodeMap of(List<Node> ascending) {
        TreePMap<NodeId, Leaf> leaves = TreePMap.empty();
        for (List<Node> part : Lists.partition(ascending, Leaf.MAX_SIZE)) {
            Node[] nodes = part.toArray(Node[]::new);
            leaves = leaves.plus(nodes[0].id(), new Leaf(nodes, null));
        }
        return new NodeMap(leaves, ascending.size());
    }

    /** A non-empty group of nodes that are adjacent in id order. */
    public static final class Leaf {
        static final int MAX_SIZE = 64;

        private final Node[] nodes;
        /** The distinct statuses of the nodes in this leaf. */
        private final Set<NodeStatus> statuses = EnumSet.noneOf(NodeStatus.class);

        private volatile @Nullable Object derived;

        /**
         * Creates a leaf from the given nodes.
         *
         * @param derived the cached value of the leaf that this one replaces, or null. See {@link #derived(Function)}
         */
        private Leaf(Node[] nodes, @Nullable Object derived) {
            this.nodes = nodes;
            this.derived = derived;
            for (Node node : nodes) {
                statuses.add(node.status());
            }
        }

        public int size() {
            return nodes.length;
        }

        public Node get(int index) {
            return nodes[index];
        }

        /** Returns whether every node in this leaf has one of the given statuses. */
        boolean hasOnly(Set<NodeStatus> allowed) {
            return allowed.containsAll(statuses);
        }

        /** Returns the index of the node with this id or, if there is no such node, {@code -(insertion point) - 1}. */
        public int indexOf(NodeId id) {
            int low = 0;
            int high = nodes.length - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                int order = Integer.compare(nodes[middle].id().value(), id.value());
                if (order == 0) {
                    return middle;
                }
                if (order < 0) {
                    low = middle + 1;
                } else {
                    high = middle - 1;
                }
            }
            return -low - 1;
        }

        /**
         * Returns the index of the first node with an id greater than {@code id}, or the leaf's size if there is none.
         */
        public int firstAfter(int id) {
            int index = id == NodeId.NONE ? -1 : indexOf(NodeId.of(id));
            return index < 0 ? -index - 1 : index + 1;
        }

        /**
         * Updates and returns this leaf's cached value. The value is data that the caller computes from the leaf, such
         * as the wire encoding of the leaf's nodes. A new leaf inherits the cached value of the leaf that it replaces,
         * so {@code updater} must check whether the value is out of date. A leaf caches only one value, so all callers
         * must use the same type. If two threads update the value concurrently, either result may be kept.
         *
         * @param updater receives the cached value (initially null), and returns that value or its replacement
         */
        @SuppressWarnings({"unchecked", "ReferenceEquality"})
        public <D> D derived(Function<@Nullable D, D> updater) {
            D before = (D) derived;
            D after = updater.apply(before);
            if (after != before) {
                derived = after;
            }
            return after;
        }
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public @Nullable Node get(NodeId id) {
        var entry = leaves.floorEntry(id);
        if (entry == null) {
            return null;
        }
        int index = entry.getValue().indexOf(id);
        return index < 0 ? null : entry.getValue().nodes[index];
    }

    /** Returns a copy of this map that contains the node, replacing any node with the same id. */
    public NodeMap plus(Node node) {
        if (isEmpty()) {
            return of(List.of(node));
        }
        var floor = leaves.floorEntry(node.id());
        var entry = floor == null ? leaves.firstEntry() : floor;
        Leaf leaf = entry.getValue();
        int index = leaf.indexOf(node.id());
        if (index >= 0) {
            Node[] replaced = leaf.nodes.clone();
            replaced[index] = node;
            return new NodeMap(leaves.plus(entry.getKey(), new Leaf(replaced, leaf.derived)), size);
        }
        int at = -index - 1;
        Node[] grown = new Node[leaf.nodes.length + 1];
        System.arraycopy(leaf.nodes, 0, grown, 0, at);
        grown[at] = node;
        System.arraycopy(leaf.nodes, at, grown, at + 1, leaf.nodes.length - at);
        return new NodeMap(replace(entry.getKey(), grown, leaf.derived, at == leaf.nodes.length), size + 1);
    }

    /**
     * Replaces a leaf with the given nodes, splitting them into two leaves if there are too many. Normally the split is
     * in the middle. If {@code isAppended} is true, the last node has just been added, and only that node goes into the
     * second leaf. This keeps leaves full in the common case where ids arrive in ascending order.
     */
    private TreePMap<NodeId, Leaf> replace(NodeId key, Node[] nodes, @Nullable Object derived, boolean isAppended) {
        TreePMap<NodeId, Leaf> rest = leaves.minus(key);
        if (nodes.length <= Leaf.MAX_SIZE) {
            return rest.plus(nodes[0].id(), new Leaf(nodes, derived));
        }
        int middle = isAppended ? nodes.length - 1 : nodes.length / 2;
        Node[] lower = Arrays.copyOf(nodes, middle);
        Node[] upper = Arrays.copyOfRange(nodes, middle, nodes.length);
        return rest.plus(lower[0].id(), new Leaf(lower, derived)).plus(upper[0].id(), new Leaf(upper, derived));
    }

    /** Returns a copy of this map without the node with the given id, or this map if there is no such node. */
    NodeMap minus(NodeId id) {
        var entry = leaves.floorEntry(id);
        int index = entry == null ? -1 : entry.getValue().indexOf(id);
        if (entry == null || index < 0) {
            return this;
        }
        Node[] nodes = entry.getValue().nodes;
        TreePMap<NodeId, Leaf> rest = leaves.minus(entry.getKey());
        if (nodes.length == 1) {
            return new NodeMap(rest, size - 1);
        }
        Node[] shrunk = new Node[nodes.length - 1];
        System.arraycopy(nodes, 0, shrunk, 0, index);
        System.arraycopy(nodes, index + 1, shrunk, index, shrunk.length - index);
        return new NodeMap(rest.plus(shrunk[0].id(), new Leaf(shrunk, entry.getValue().derived)), size - 1);
    }

    /** Returns the leaves in ascending id order. */
    public Collection<Leaf> leaves() {
        return leaves.values();
    }

    /**
     * Returns the leaves that may contain ids greater than {@code id}, or all leaves for {@link NodeId#NONE}. The first
     * returned leaf may also contain ids up to and including {@code id}, which the caller must skip.
     */
    public Collection<Leaf> leavesAfter(int id) {
        if (id == NodeId.NONE) {
            return leaves.values();
        }
        NodeId first = leaves.floorKey(NodeId.of(id));
        return first == null ? leaves.values() : leaves.tailMap(first, true).values();
    }

    /** Returns all nodes in ascending id order. */
    public Collection<Node> values() {
        return new AbstractCollection<>() {
            @Override
            public Iterator<Node> iterator() {
                return Iterators.concat(
                        Iterators.transform(leaves().iterator(), leaf -> Iterators.forArray(leaf.nodes)));
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    /** Two maps are equal if they contain equal nodes, regardless of how the nodes are divided into leaves. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeMap that && Iterables.elementsEqual(values(), that.values());
    }

    @Override
    public int hashCode() {
        return List.copyOf(values()).hashCode();
    }

    @Override
    public String toString() {
        return values().toString();
    }
}
