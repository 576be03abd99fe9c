package io.rollcall.server.store.etcd;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;

/**
 * The key layout in etcd. All keys start with the prefix, which is omitted here. Numbers in keys are hexadecimal.
 *
 * <pre>
 *   w/meta            the registry id
 *   w/format          the number of the storage format
 *   w/slot/2a         the owner of slot 42 (a slot is a group of namespaces); attached to the owner's lease
 *   w/gateway/ID      a running gateway; attached to its lease
 *   w/last/ID         a copy of a gateway's latest w/gateway/ID, which outlasts the lease
 *   w/ns/alpha        the latest commit of namespace "alpha": revision, leader, bootstrap state and log entries
 *   w/forgotten       the highest revision at which one of the removed w/ns/ keys had last been written
 *   w/compacted       the revision up to which etcd was compacted
 *   w/console/ID      rewritten whenever the gateway with this ID changes a record, to detect rollbacks
 *   w/rolled-back     the id of a registry that was rolled back; stops all gateways until adopt-restore is run
 *   r/alpha/0000002a  node 42 of namespace "alpha", together with that node's ended sessions
 *   restoring         the new registry id, which exists instead of w/meta while a restore is unfinished
 *   p/ID              the lock of the process that uses a gateway id; attached to its lease
 *   c/ACCOUNT/anna    a record of the RecordStore, here the account "anna"
 * </pre>
 *
 * All gateways watch the keys under {@code w/}. The node keys ({@code r/…}) are not watched, so a commit produces only
 * one watch event per namespace. The earlier versions of a commit key ({@code w/ns/…}) form the namespace's history,
 * which etcd retains until compaction.
 *
 * @param prefix the prefix of all keys; must end with a slash
 */
public record EtcdKeys(String prefix) {
    private static final String SLOTS = "w/slot/";
    private static final String COMMITS = "w/ns/";

    ByteString all() {
        return key("");
    }

    public ByteString watched() {
        return key("w/");
    }

    ByteString meta() {
        return key("w/meta");
    }

    ByteString restoreMarker() {
        return key("restoring");
    }

    ByteString rollbackMarker() {
        return key("w/rolled-back");
    }

    /**
     * Returns the key that a gateway rewrites whenever it changes a stored record, such as an account. The key exists
     * to detect rollbacks: if its mod revision ever decreases, etcd has lost a change to a record. Each gateway has its
     * own key, so that its new writes cannot conceal the loss of another gateway's writes. If {@code gateway} is empty,
     * this method returns the common prefix of these keys.
     */
    ByteString recordWrite(String gateway) {
        return key("w/console/" + gateway);
    }

    public ByteString format() {
        return key("w/format");
    }

    public ByteString slots() {
        return key(SLOTS);
    }

    public ByteString slot(int number) {
        return key(SLOTS + HexFormat.of().toHexDigits((byte) number));
    }

    /** Extracts the slot number from a key that starts with the {@link #slots} prefix. */
    public int slotNumber(ByteString key) {
        return HexFormat.fromHexDigits(key.toStringUtf8().substring(prefix.length() + SLOTS.length()));
    }

    public ByteString gateways() {
        return key("w/gateway/");
    }

    public ByteString gateway(String id) {
        return key("w/gateway/" + id);
    }

    /** Extracts the gateway id from a key that starts with the {@link #gateways} prefix. */
    public String gatewayId(ByteString key) {
        return key.substring(gateways().size()).toStringUtf8();
    }

    /**
     * Returns the key that keeps a copy of a gateway's latest membership record, even after the gateway has stopped. If
     * {@code id} is empty, this method returns the common prefix of these keys.
     */
    public ByteString lastRecord(String id) {
        return key("w/last/" + id);
    }

    public ByteString idLock(String id) {
        return key("p/" + id);
    }

    ByteString compacted() {
        return key("w/compacted");
    }

    /**
     * Returns the key that is written whenever the commit key of a deleted namespace is removed. Its value lets a
     * gateway that has missed the removal tell it from a loss of data.
     */
    ByteString forgotten() {
        return key("w/forgotten");
    }

    /** Parses the value of the {@link #forgotten} key, which is 0 if the key is missing. */
    static long forgottenUpTo(ByteString value) {
        return Objects.requireNonNullElse(Longs.tryParse(value.toStringUtf8()), 0L);
    }

    ByteString commits() {
        return key(COMMITS);
    }

    ByteString commit(NamespaceName namespace) {
        return key(COMMITS + namespace);
    }

    /** Extracts the namespace from a key that starts with the {@link #commits} prefix. Returns empty for other keys. */
    Optional<NamespaceName> commitNamespace(ByteString key) {
        String commits = prefix + COMMITS;
        String text = key.toStringUtf8();
        return text.startsWith(commits)
                ? Optional.of(new NamespaceName(text.substring(commits.length())))
                : Optional.empty();
    }

    ByteString rows() {
        return key("r/");
    }

    ByteString rows(NamespaceName namespace) {
        return key("r/" + namespace + "/");
    }

    ByteString node(NamespaceName namespace, NodeId id) {
        return key("r/" + namespace + "/" + HexFormat.of().toHexDigits(id.value()));
    }

    /** Extracts the namespace from a key that starts with the {@link #rows()} prefix. */
    NamespaceName rowNamespace(ByteString key) {
        return new NamespaceName(name(key).split("/", -1)[1]);
    }

    /** Extracts the node id from the key of one of the namespace's nodes. */
    NodeId rowId(NamespaceName namespace, ByteString key) throws IOException {
        try {
            return NodeId.of(Integer.parseUnsignedInt(
                    key.substring(rows(namespace).size()).toStringUtf8(), 16));
        } catch (IllegalArgumentException e) {
            throw new IOException("the key " + key.toStringUtf8() + " does not end with a node id", e);
        }
    }

    ByteString records() {
        return key("c/");
    }

    /** Returns the key prefix for records of one kind. */
    ByteString records(String kind) {
        return key("c/" + kind + "/");
    }

    /** Returns a key without the prefix. */
    String name(ByteString key) {
        return key.toStringUtf8().substring(prefix.length());
    }

    ByteString key(String name) {
        return ByteString.copyFromUtf8(prefix + name);
    }
}
