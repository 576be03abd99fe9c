package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Where things are in etcd:
 *
 * <pre>
 *   PREFIX w/meta           the registry's id
 *          w/format         in which format it is written; missing: the first
 *          w/slot/2a        who decides for the namespaces of slot 42; deleted when its lease ends
 *          w/gateway/ID     a gateway that runs; deleted when its lease ends
 *          w/ns/alpha       the last commit: revision, leader, founder, and its log entries
 *          w/compacted      up to which revision the history was deleted
 *          r/alpha/0000002a   node 42, and how its sessions ended
 *          c/ACCOUNT/anna   a record of the console
 * </pre>
 *
 * All gateways watch {@code w/}, where each commit is one change for each namespace. Its earlier values, which etcd keeps
 * until they are compacted, are the history.
 *
 * @param prefix ends with a slash
 */
record EtcdKeys(String prefix) {
    private static final String SLOTS = "w/slot/";
    private static final String COMMITS = "w/ns/";

    ByteString all() {
        return key("");
    }

    ByteString watched() {
        return key("w/");
    }

    ByteString meta() {
        return key("w/meta");
    }

    ByteString format() {
        return key("w/format");
    }

    ByteString slots() {
        return key(SLOTS);
    }

    ByteString slot(int number) {
        return key(SLOTS + HexFormat.of().toHexDigits((byte) number));
    }

    /** Returns the number of a key of {@link #slots}. */
    int slotNumber(ByteString key) {
        return HexFormat.fromHexDigits(key.toStringUtf8().substring(prefix.length() + SLOTS.length()));
    }

    ByteString gateways() {
        return key("w/gateway/");
    }

    ByteString gateway(String id) {
        return key("w/gateway/" + id);
    }

    /** Returns the id of a key of {@link #gateways}. */
    String gatewayId(ByteString key) {
        return key.substring(gateways().size()).toStringUtf8();
    }

    ByteString compacted() {
        return key("w/compacted");
    }

    ByteString commits() {
        return key(COMMITS);
    }

    ByteString commit(NamespaceName namespace) {
        return key(COMMITS + namespace);
    }

    /** Returns the namespace of a key of {@link #commits}; empty: it is another key. */
    Optional<NamespaceName> committed(ByteString key) {
        String commits = prefix + COMMITS;
        String text = key.toStringUtf8();
        return text.startsWith(commits)
                ? Optional.of(new NamespaceName(text.substring(commits.length())))
                : Optional.empty();
    }

    ByteString rows() {
        return key("r/");
    }

    ByteString node(NamespaceName namespace, NodeId id) {
        return key("r/" + namespace + "/" + HexFormat.of().toHexDigits(id.value()));
    }

    /** A key of {@link #rows}. */
    record RowKey(NamespaceName namespace, NodeId id) {}

    RowKey rowKey(ByteString key) {
        String[] parts = key.toStringUtf8().substring(prefix.length()).split("/", -1);
        return new RowKey(new NamespaceName(parts[1]), NodeId.of(Integer.parseInt(parts[2], 16)));
    }

    /** The keys of the console's records of one kind. */
    ByteString console(String kind) {
        return key("c/" + kind + "/");
    }

    private ByteString key(String rest) {
        return ByteString.copyFromUtf8(prefix + rest);
    }
}
