package io.rollcall.server.api.registry;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.NodeInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.WeakReference;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The cached protobuf encoding of one {@link NodeMap.Leaf} (a small group of nodes), with one entry per node. Building
 * a long node list with protobuf's generated code would cost far more CPU time than sending it. A node is encoded again
 * only when it changes. A node's {@code last_seen} time is handled separately, because every heartbeat changes that
 * time. The time occupies the last eight bytes of the entry, and is refreshed by copying the encoding and overwriting
 * those bytes. An entry thus has three parts:
 *
 * <pre>
 *   [tag and length of the entry] [all fields except last_seen] [last_seen]
 * </pre>
 *
 * Effectively immutable and thread-safe.
 */
final class EncodedLeaf {
    /**
     * The field number of the repeated {@code nodes} field, which is the same in GetNodesResponse and WatchSnapshot.
     */
    static final int FIELD = GetNodesResponse.NODES_FIELD_NUMBER;

    private static final VarHandle LITTLE_ENDIAN =
            MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int LAST_SEEN_BYTES =
            CodedOutputStream.computeTagSize(NodeInfo.LAST_SEEN_FIELD_NUMBER) + Double.BYTES;

    private final NodeMap.Leaf leaf;
    private final long createdAtNanos;
    private final byte[] bytes;
    /** For each node, the offset in {@code bytes} at which its entry ends. */
    private final int[] ends;
    /**
     * A cached copy of {@code bytes} for use in RegisterNodeResponse, whose node list has a different field number. The
     * copy is reused while many nodes register concurrently, as when a cluster starts. The reference is weak so that
     * the copy is freed afterward.
     */
    private volatile WeakReference<byte[]> renumbered = new WeakReference<>(null);

    private EncodedLeaf(NodeMap.Leaf leaf, long createdAtNanos, byte[] bytes, int[] ends) {
        this.leaf = leaf;
        this.createdAtNanos = createdAtNanos;
        this.bytes = bytes;
        this.ends = ends;
    }

    /** Supplies the protobuf message and the last-seen time of each node to be encoded. */
    interface Source {
        /** Returns the node's message without {@code last_seen}. */
        MessageLite withoutLastSeen(Node node);

        /** Returns the node's current last-seen time, in seconds since the Unix epoch. */
        double lastSeen(Node node);
    }

    /**
     * Encodes the nodes of a leaf.
     *
     * @param before the previous encoding, whose bytes are reused for nodes that have not changed, or null if there is
     *     none
     * @param nowNanos the current time on the monotonic clock
     */
    static EncodedLeaf of(NodeMap.Leaf leaf, @Nullable EncodedLeaf before, long nowNanos, Source source) {
        int size = leaf.size();
        byte[][] sources = new byte[size][];
        int[] starts = new int[size];
        int[] ends = new int[size];
        int total = 0;
        for (int i = 0; i < size; i++) {
            int previousIndex = before == null ? -1 : before.indexOf(leaf.get(i));
            int length;
            if (before != null && previousIndex >= 0) {
                sources[i] = before.bytes;
                starts[i] = before.start(previousIndex);
                length = before.ends[previousIndex] - starts[i];
            } else {
                sources[i] = entry(source.withoutLastSeen(leaf.get(i)));
                length = sources[i].length;
            }
            total += length;
            ends[i] = total;
        }
        byte[] bytes = new byte[total];
        for (int i = 0; i < size; i++) {
            int start = i == 0 ? 0 : ends[i - 1];
            System.arraycopy(sources[i], starts[i], bytes, start, ends[i] - start);
        }
        return new EncodedLeaf(leaf, nowNanos, bytes, ends).writeLastSeen(source);
    }

    /** Returns a copy of this encoding in which each node's last-seen time is up to date. */
    EncodedLeaf refreshed(long nowNanos, Source source) {
        return new EncodedLeaf(leaf, nowNanos, bytes.clone(), ends).writeLastSeen(source);
    }

    private EncodedLeaf writeLastSeen(Source source) {
        for (int i = 0; i < ends.length; i++) {
            LITTLE_ENDIAN.set(bytes, ends[i] - Double.BYTES, source.lastSeen(leaf.get(i)));
        }
        return this;
    }

    private static byte[] entry(MessageLite withoutLastSeen) {
        int length = withoutLastSeen.getSerializedSize() + LAST_SEEN_BYTES;
        byte[] entry = new byte
                [CodedOutputStream.computeTagSize(FIELD) + CodedOutputStream.computeUInt32SizeNoTag(length) + length];
        CodedOutputStream out = CodedOutputStream.newInstance(entry);
        try {
            out.writeTag(FIELD, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(length);
            withoutLastSeen.writeTo(out);
            out.writeDouble(NodeInfo.LAST_SEEN_FIELD_NUMBER, 0);
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException("internal error: the encoding buffer is too small", e);
        }
        return entry;
    }

    boolean encodes(NodeMap.Leaf other) {
        return leaf == other;
    }

    long createdAtNanos() {
        return createdAtNanos;
    }

    /**
     * Finds how many consecutive entries, starting at index {@code first}, fit into {@code maxBytes}. Returns the index
     * of the first entry that does not fit, or the number of entries in the leaf if all of them fit.
     */
    int endOfRangeWithin(int first, int maxBytes) {
        int end = first;
        while (end < ends.length && ends[end] - start(first) <= maxBytes) {
            end++;
        }
        return end;
    }

    /**
     * Appends a range of encoded nodes to {@code entries}, tagged with the given field number. The range runs from
     * index {@code first} (inclusive) to {@code end} (exclusive).
     */
    void addTo(EncodedEntries entries, int field, int first, int end) {
        entries.add(field == FIELD ? bytes : withFieldNumber(field), start(first), ends[end - 1]);
    }

    /**
     * Returns a copy of the encoded bytes in which every entry has the given protobuf field number. Only each entry's
     * one-byte tag is replaced, so the new tag must also fit into one byte.
     */
    private byte[] withFieldNumber(int field) {
        byte tag = (byte) (field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
        byte[] copy = renumbered.get();
        if (copy == null || copy[0] != tag) {
            copy = bytes.clone();
            for (int i = 0; i < ends.length; i++) {
                copy[start(i)] = tag;
            }
            renumbered = new WeakReference<>(copy);
        }
        return copy;
    }

    private int start(int index) {
        return index == 0 ? 0 : ends[index - 1];
    }

    /**
     * Returns the index of the node in this leaf, or -1 if the node is absent or the leaf contains a different version
     * of the node.
     */
    @SuppressWarnings("ReferenceEquality") // Nodes are immutable, so == detects changes, and is faster than equals().
    private int indexOf(Node node) {
        int index = leaf.indexOf(node.id());
        return index >= 0 && leaf.get(index) == node ? index : -1;
    }
}
