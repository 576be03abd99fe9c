package io.rollcall.server.registry;

import io.rollcall.server.namespace.Session;
import org.jspecify.annotations.Nullable;

/**
 * The bootstrap state of a cluster. In each epoch, one node receives the bootstrap grant, which is the permission to
 * create the cluster. {@link RegisterNode} decides which node that is.
 *
 * <p>The state is open (no node has the grant), granted, or confirmed. The transitions are:
 *
 * <pre>
 *   open    → granted:    the first node registers and receives the grant
 *   open    → confirmed:  a node registers as a member of a cluster that already exists
 *   granted → granted:    the holder's session has ended, and a new session receives the grant in the next epoch
 *   granted → confirmed:  a leader is reported, or a second node joins
 *   any     → open:       an operator resets the bootstrap state, which starts the next epoch
 * </pre>
 *
 * @param epoch the number of this bootstrap attempt, starting at 1
 * @param bootstrapNode the session that holds this epoch's grant. Null if there has been no grant yet, or if the
 *     cluster was bootstrapped before this registry existed
 * @param confirmed whether the bootstrap is final, so that no other node can receive a grant in this epoch (B4)
 */
public record Bootstrap(long epoch, @Nullable Session bootstrapNode, boolean confirmed) {

    static Bootstrap open(long epoch) {
        return new Bootstrap(epoch, null, false);
    }

    /** Returns whether the grant is still available: no node has received it, and the cluster is not known to exist. */
    public boolean isOpen() {
        return bootstrapNode == null && !confirmed;
    }

    /** Returns whether a node has received the grant, or the cluster is known to exist. */
    public boolean isInitiated() {
        return !isOpen();
    }

    Bootstrap grantedTo(Session session) {
        return new Bootstrap(bootstrapNode == null ? epoch : Math.addExact(epoch, 1), session, false);
    }

    Bootstrap asConfirmed() {
        return new Bootstrap(epoch, bootstrapNode, true);
    }

    /**
     * Returns a confirmed state without a bootstrap node. Used when a registering node reports that its cluster was
     * bootstrapped before this registry existed.
     *
     * @param reportedEpoch the epoch in which the cluster was bootstrapped, according to that node
     */
    Bootstrap bootstrappedEarlier(long reportedEpoch) {
        return new Bootstrap(Math.max(epoch, reportedEpoch), null, true);
    }
}
