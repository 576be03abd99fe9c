package io.rollcall.server.access.limits;

import io.rollcall.server.access.limits.SharedCapacity.Purpose;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One namespace's part of the {@link GatewayBudget}. Sizes are estimates in bytes. Thread-safe.
 *
 * <p>For each live node, the namespace is charged in advance for one connection and its streams, whether or not the
 * node is connected. Other tenants therefore cannot take that memory while the node is disconnected, and it is still
 * available when the node reconnects (I4).
 *
 * <p>Besides nodes and connections, the following items are charged. Each entry says what happens if there is no room.
 *
 * <ul>
 *   <li>An unread reply counts as 4 times its size, and a partial request as 8 times. The call gets
 *       {@code MEMORY_BUDGET_EXHAUSTED}.
 *   <li>A CRL counts as 4 times its file, and a trust bundle, a key set file or {@code jwks-ca} as 21 times. The
 *       previous file stays active, and the alarm {@code trust_policy} is raised until this gateway accepts a file for
 *       the namespace, or restarts. A file that the configuration names is tried again every second.
 *   <li>A key set from a URL counts as 16 times its size. A fetch that returns a larger set than before fails, but the
 *       first fetch is never refused.
 *   <li>A Kubernetes rule counts as 16 times its size. The previous rule stays.
 *   <li>A join token counts as 4 KiB, until a week after it expires. Creating one is refused.
 *   <li>An enrolled identity and its key count as 5.25 KiB, of which 1.25 KiB remain for a revoked or replaced key. New
 *       machines cannot enroll.
 *   <li>A blocked certificate counts as 4 KiB. Blocks beyond the namespace's first 100 are refused.
 *   <li>A deleted name is charged to its tenant, which can then create namespaces only under its deleted names; see
 *       {@link DeletedNameBudget}.
 * </ul>
 */
public final class NamespaceBudget {
    /**
     * The memory that every namespace is guaranteed. It is enough for five enrolled nodes that each have a connection
     * and a watch, and for one more connection.
     */
    static final int SHARE_BYTES = 448 << 10;

    static final int SHARE_CONNECTIONS = 8;

    /** The memory of a namespace without nodes: its trust policy, watch history, charts and metrics. */
    private static final int EMPTY_BYTES = 96 << 10;

    /**
     * The memory that is charged for a connection. An idle connection needs 10 to 24 KiB of heap, depending on the
     * client's certificate chain, and up to 22 KiB in the native TLS library.
     */
    private static final int CONNECTION_BYTES = 40 << 10;

    /**
     * The memory that is charged in advance for each live node: a connection, a heartbeat stream, a watch and one more
     * call.
     */
    private static final int PREPAID_BYTES = CONNECTION_BYTES + (15 << 10);

    /**
     * The memory that is charged for each node. It covers the node's registry entry, its lease, and its changes in the
     * history that is kept for watches.
     */
    private static final int NODE_BYTES = 2 << 10;

    /**
     * The gateway keeps several copies of a node's metadata, and charges this many bytes for the copies of each byte:
     * two bytes in Java strings, one in the encoded node list, and one in the history of changes that is kept for
     * watches.
     */
    private static final int METADATA_COPIES = 4;

    private static final int NODE_ID_BYTES = 256;

    /**
     * The memory that is charged for one stored record: an enrolled identity, a join token or a blocked certificate.
     * When such a record is revoked, the reason for the revocation is added to it. This size already allows for the
     * longest possible reason, so a revocation never needs more memory.
     */
    public static final long RECORD_BYTES = 4 << 10;

    /**
     * The bytes of memory that are charged for each character of a stored certificate or key. The factor is high
     * because the gateway keeps both the text and the parsed objects.
     */
    public static final long PARSED_FACTOR = 16;

    /**
     * The memory for stored records, such as join tokens, that a namespace may use without further charge. The fixed
     * charge for each namespace, {@link #EMPTY_BYTES}, already includes this amount.
     */
    private static final int INCLUDED_RECORD_BYTES = 48 << 10;

    public static final String NO_ROOM = "the gateway's memory budget has no room for this change; remove what the"
            + " namespace no longer needs, or have the gateway's memory limit or -Xmx raised";

    private static final Duration RETRY_WHEN_FULL = Duration.ofSeconds(10);

    private final SharedCapacity.Account memory;
    private final SharedCapacity.Account connections;

    /**
     * The memory of the namespace's stored records, such as its CAs, CRLs and join tokens. It is counted separately
     * from {@link #memory}, so that a large CRL cannot use up the memory that the namespace's nodes need to connect.
     */
    private final SharedCapacity.Account records;

    private boolean isServed;
    private long stateBytes;
    private long prepaidBytes;

    NamespaceBudget(SharedCapacity memory, SharedCapacity connections, Supplier<Tenant> tenant) {
        this.memory = memory.new Account(tenant, Purpose.NODES);
        this.connections = connections.new Account(tenant, Purpose.NODES);
        this.records = memory.new Account(tenant, Purpose.RECORDS);
        addRecords(-INCLUDED_RECORD_BYTES);
    }

    /**
     * Returns whether this budget can be discarded: the gateway no longer serves the namespace, and none of its stored
     * records, connections or calls remain.
     */
    boolean isUnused() {
        return memory.holdsOnly(0) && connections.holdsOnly(0) && records.holdsOnly(-INCLUDED_RECORD_BYTES);
    }

    void updateTenant() {
        memory.updateTenant();
        connections.updateTenant();
        records.updateTenant();
    }

    /** Returns whether a namespace that is no longer served still has an open connection. */
    public boolean hasConnections() {
        return !connections.holdsOnly(0);
    }

    long claimOn(SharedCapacity capacity) {
        return memory.claimOn(capacity) + records.claimOn(capacity) + connections.claimOn(capacity);
    }

    /**
     * Charges the budget for the memory of records that are already in the store, such as join tokens. It is too late
     * to refuse them, so they are charged even if the budget has no room. A negative amount releases memory.
     */
    public void addRecords(long bytes) {
        records.add(bytes, 0, 0);
    }

    /**
     * Charges the memory of records that are about to be stored. Returns false, and charges nothing, if the budget has
     * no room for them.
     */
    public boolean tryAddRecords(long bytes) {
        return records.tryAdd(bytes, 0, 0);
    }

    /**
     * Returns whether the budget has room for one more stored record, such as a join token. This method reserves
     * nothing, so concurrent requests can exceed the budget by one record each.
     */
    public boolean hasRoomForRecord() {
        return hasRoomForRecords(RECORD_BYTES);
    }

    public boolean hasRoomForRecords(long bytes) {
        return records.hasRoom(bytes);
    }

    synchronized void setServed(boolean served) {
        isServed = served;
        memory.setShare(isServed ? SHARE_BYTES : 0);
        connections.setShare(isServed ? SHARE_CONNECTIONS : 0);
        if (!isServed) {
            setState(0, 0);
        }
    }

    /**
     * Charges the memory of the namespace's nodes after a commit. A commit cannot be undone, so the memory is charged
     * even if it exceeds the budget. That can happen if another gateway, with a larger heap, has accepted the
     * registrations.
     */
    synchronized void setState(NamespaceState state) {
        if (!isServed) {
            return;
        }
        long nodes =
                (long) NODE_BYTES * state.nodes().size() + state.detailMemory() + METADATA_COPIES * state.detailBytes();
        long endedSessions =
                (long) NODE_ID_BYTES * state.endedSessions().byNode().size()
                        + state.endedSessions().departureBytes();
        setState(EMPTY_BYTES + nodes + endedSessions, prepaidFor(state.liveCount(), state.detailBytes()));
    }

    /**
     * Returns the memory to set aside so that the namespace's live nodes can always reconnect. It covers their
     * connections. It also covers a buffer for one copy of the node list, because a node that opens a new watch is sent
     * that list first.
     */
    private static long prepaidFor(long liveNodes, long detailBytes) {
        return PREPAID_BYTES * liveNodes + GatewayBudget.DIRECT_FACTOR * detailBytes;
    }

    private void setState(long bytes, long prepaid) {
        memory.add(bytes - stateBytes, prepaid - prepaidBytes, 0);
        stateBytes = bytes;
        prepaidBytes = prepaid;
    }

    /**
     * Reserves memory for a registration that is about to be queued. The amount covers the queued request, and the
     * growth of the node list if the registration succeeds.
     *
     * @return an action that releases the reservation, and must run when the registration has been committed or refused
     * @throws RefusedException if there is no room
     */
    public Runnable reserveRegistration(NodeDetails details, Optional<Node> replaced) {
        Optional<NodeDetails> before = replaced.map(Node::details);
        long moreBytes =
                Math.max(0, details.bytes() - before.map(NodeDetails::bytes).orElse(0));
        long moreMemory = Math.max(
                0,
                details.estimatedBytes()
                        - before.map(NodeDetails::estimatedBytes).orElse(0));
        long newNodes = replaced.isPresent() ? 0 : 1;
        long stored = NODE_BYTES * newNodes + moreMemory + METADATA_COPIES * moreBytes;
        long prepaid = prepaidFor(newNodes, moreBytes);
        long queued = details.estimatedBytes();
        if (!memory.tryAdd(stored, prepaid, queued)) {
            throw exhausted();
        }
        return () -> memory.add(-stored, -prepaid, -queued);
    }

    /** Reserves memory for an open call. Returns false if there is no room. */
    public boolean tryOpen(long bytes) {
        return memory.tryAdd(0, 0, bytes);
    }

    /**
     * Returns whether the budget has room for open calls to use {@code bytes} more bytes. Unlike {@link #tryOpen}, this
     * method reserves nothing. It is also stricter, because it treats the part of the budget that is kept for small
     * tenants as unavailable.
     */
    public boolean hasRoomToOpen(long bytes) {
        return memory.hasRoomToOpen(bytes);
    }

    public void release(long bytes) {
        memory.add(0, 0, -bytes);
    }

    /** @throws RefusedException if there is no room */
    public void openConnection() {
        if (!connections.tryAdd(0, 0, 1)) {
            throw Refusal.TOO_MANY_CONNECTIONS
                    .because("the rest of the gateway's max-connections is reserved for other tenants")
                    .retryAfter(RETRY_WHEN_FULL);
        }
        if (!tryOpen(CONNECTION_BYTES)) {
            connections.add(0, 0, -1);
            throw exhausted();
        }
    }

    public void closeConnection() {
        connections.add(0, 0, -1);
        release(CONNECTION_BYTES);
    }

    /**
     * Returns whether the budget has room for one more enrolled identity. This method reserves nothing, so concurrent
     * enrollments can exceed the budget by one identity each.
     */
    public boolean hasRoomForIdentity() {
        return memory.hasRoom(RECORD_BYTES) && hasRoomForRecord();
    }

    public void addIdentities(int count) {
        memory.add(RECORD_BYTES * count, 0, 0);
    }

    public static RefusedException exhausted() {
        return Refusal.MEMORY_BUDGET_EXHAUSTED
                .because(
                        "this namespace has used its share of the gateway's memory, and none is left to borrow for its tenant")
                .retryAfter(RETRY_WHEN_FULL);
    }
}
