package io.rollcall.client.internal.watch;

import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import java.util.AbstractMap;
import java.util.Comparator;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The nodes of a view by id. Immutable. A change takes O(log n) time, because the new map shares the rest of its tree
 * with the old one. The map also keeps count of the live and the ready members, so that a member need not scan all
 * nodes after every change.
 */
@SuppressWarnings("JdkObsolete") // ClusterView exposes a SortedMap.
public final class NodeMap extends AbstractMap<Integer, Node> implements SortedMap<Integer, Node> {
    private final TreePMap<Integer, Node> all;
    /** The nodes that still hold a lease. If no node has failed, this is the same object as {@link #all}. */
    private final TreePMap<Integer, Node> live;

    private final Counts counts;

    /** The numbers of live members and of ready members, in any epoch. */
    private record Counts(int live, int ready) {
        Counts add(@Nullable Node node, int amount) {
            return node != null && isLiveMember(node)
                    ? new Counts(live + amount, isReadyMember(node) ? ready + amount : ready)
                    : this;
        }
    }

    private NodeMap(TreePMap<Integer, Node> all, TreePMap<Integer, Node> live, Counts counts) {
        this.all = all;
        this.live = live.size() == all.size() ? all : live;
        this.counts = counts;
    }

    /** Returns the argument itself if it is a {@code NodeMap}, and otherwise a copy. */
    public static NodeMap from(SortedMap<Integer, Node> nodes) {
        if (nodes instanceof NodeMap immutable) {
            return immutable;
        }
        TreePMap<Integer, Node> all = TreePMap.fromSortedMap(nodes);
        TreePMap<Integer, Node> live = all;
        Counts counts = new Counts(0, 0);
        for (Node node : nodes.values()) {
            counts = counts.add(node, 1);
            if (!node.isLive()) {
                live = live.minus(node.id());
            }
        }
        return new NodeMap(all, live, counts);
    }

    NodeMap with(Node node) {
        Integer id = node.id();
        TreePMap<Integer, Node> next = all.plus(id, node);
        Counts nextCounts = counts.add(all.get(id), -1).add(node, 1);
        if (!node.isLive()) {
            return new NodeMap(next, live.minus(id), nextCounts);
        }
        return new NodeMap(next, live.size() == all.size() ? next : live.plus(id, node), nextCounts);
    }

    NodeMap without(int id) {
        return new NodeMap(all.minus(id), live.minus(id), counts.add(all.get(id), -1));
    }

    NodeMap filter(Predicate<Node> condition) {
        NodeMap result = this;
        for (Node node : values()) {
            if (!condition.test(node)) {
                result = result.without(node.id());
            }
        }
        return result;
    }

    public SortedMap<Integer, Node> live() {
        return live;
    }

    /** Returns whether any live, leader-eligible node has finished joining. */
    public boolean hasLiveMember() {
        return counts.live() > 0;
    }

    /** Returns the leader-eligible nodes of the epoch that are ready and not suspected, ordered by id. */
    public Stream<Node> readyMembers(long epoch) {
        return counts.ready() == 0
                ? Stream.empty()
                : live.values().stream().filter(node -> isReadyMember(node) && node.epoch() == epoch);
    }

    private static boolean isLiveMember(Node node) {
        return node.isLive() && node.leaderEligible() && !node.joining();
    }

    private static boolean isReadyMember(Node node) {
        return isLiveMember(node) && node.status() == NodeStatus.ACTIVE && !node.unready();
    }

    @Override
    public int size() {
        return all.size();
    }

    @Override
    public @Nullable Node get(Object id) {
        return all.get(id);
    }

    @Override
    public boolean containsKey(Object id) {
        return all.containsKey(id);
    }

    @Override
    public Set<Entry<Integer, Node>> entrySet() {
        return all.entrySet();
    }

    @Override
    public Comparator<? super Integer> comparator() {
        return all.comparator();
    }

    @Override
    public SortedMap<Integer, Node> subMap(Integer from, Integer to) {
        return all.subMap(from, to);
    }

    @Override
    public SortedMap<Integer, Node> headMap(Integer to) {
        return all.headMap(to);
    }

    @Override
    public SortedMap<Integer, Node> tailMap(Integer from) {
        return all.tailMap(from);
    }

    @Override
    public Integer firstKey() {
        return all.firstKey();
    }

    @Override
    public Integer lastKey() {
        return all.lastKey();
    }
}
