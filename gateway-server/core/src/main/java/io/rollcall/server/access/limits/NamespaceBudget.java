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
 * One namespace's part of the {@link GatewayBudget}. A live node prepays the memory of a connection and its streams,
 * so that other tenants cannot borrow it (I4). Sizes are estimates in bytes. Thread-safe.
 */
public final class NamespaceBudget {
    /** Enough for five enrolled nodes that are connected and watch, and for one more connection. */
    static final int SHARE_BYTES = 448 << 10;

    static final int SHARE_CONNECTIONS = 8;

    /** An empty namespace's trust policy, watch history, charts and metrics. */
    private static final int EMPTY_BYTES = 96 << 10;

    /** An idle connection needs 10 to 24 KiB of heap, depending on its chain, and up to 22 KiB in the TLS library. */
    private static final int CONNECTION_BYTES = 40 << 10;

    /** A connection, a heartbeat stream, a watch and another call. */
    private static final int PREPAID_BYTES = CONNECTION_BYTES + (15 << 10);

    /** A node's entry and lease, and its part of the watch history. */
    private static final int NODE_BYTES = 2 << 10;

    /** The further copies of each byte of metadata: two for Java strings, the encoded list, and the watch history. */
    private static final int METADATA_COPIES = 4;

    private static final int NODE_ID_BYTES = 256;

    /** An identity, a join token or a block, with the longest reason, so that a revocation needs no further room. */
    public static final long RECORD_BYTES = 4 << 10;

    /** The memory for each character of certificates or keys, which are kept both as text and as parsed objects. */
    public static final long PARSED_FACTOR = 16;

    /** The part of {@link #EMPTY_BYTES} that pays for the first records. */
    private static final int INCLUDED_RECORD_BYTES = 48 << 10;

    public static final String NO_ROOM = "the gateway's memory budget has no room for this change; remove what the"
            + " namespace no longer needs, or have the gateway's memory limit or -Xmx raised";

    private static final Duration RETRY_WHEN_FULL = Duration.ofSeconds(10);

    private final SharedCapacity.Account memory;
    private final SharedCapacity.Account connections;

    /** Records have their own account, so that a large CRL uses neither the nodes' share nor their small loan. */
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

    /** Returns whether the namespace is not served, and has no record, connection or call left. */
    boolean isUnused() {
        return memory.holdsOnly(0) && connections.holdsOnly(0) && records.holdsOnly(-INCLUDED_RECORD_BYTES);
    }

    long claimOn(SharedCapacity capacity) {
        return memory.claimOn(capacity) + records.claimOn(capacity) + connections.claimOn(capacity);
    }

    /** Charges records that are already stored, and therefore cannot be refused, or releases a negative amount. */
    public void addRecords(long bytes) {
        records.add(bytes, 0, 0);
    }

    /** Like {@link #addRecords}, but returns false, and charges nothing, if there is no room. */
    public boolean tryAddRecords(long bytes) {
        return records.tryAdd(bytes, 0, 0);
    }

    /** Reserves nothing, so concurrent requests can exceed the budget by one record each. */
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

    /** Committed state cannot be refused, even if a gateway with a larger heap has accepted it. */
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

    /** Includes one list of all nodes, without which no watch could start. */
    private static long prepaidFor(long liveNodes, long detailBytes) {
        return PREPAID_BYTES * liveNodes + GatewayBudget.DIRECT_FACTOR * detailBytes;
    }

    private void setState(long bytes, long prepaid) {
        memory.add(bytes - stateBytes, prepaid - prepaidBytes, 0);
        stateBytes = bytes;
        prepaidBytes = prepaid;
    }

    /**
     * Reserves what a registration needs while it is queued, and what it adds to the state.
     *
     * @return the release, which must run when the registration has been committed or refused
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

    /** Returns whether {@link #tryOpen} would succeed now, without using the reserve for small tenants. */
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
                    .because("the rest of the gateway's max-connections is reserved for other namespaces")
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

    /** Reserves nothing, so concurrent enrollments can exceed the budget by one identity each. */
    public boolean hasRoomForIdentity() {
        return memory.hasRoom(RECORD_BYTES) && hasRoomForRecord();
    }

    public void addIdentities(int count) {
        memory.add(RECORD_BYTES * count, 0, 0);
    }

    public static RefusedException exhausted() {
        return Refusal.MEMORY_BUDGET_EXHAUSTED
                .because("this namespace has used its share of the gateway's memory, and none is left to borrow")
                .retryAfter(RETRY_WHEN_FULL);
    }
}
