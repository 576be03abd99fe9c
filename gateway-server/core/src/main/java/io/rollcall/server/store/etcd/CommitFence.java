package io.rollcall.server.store.etcd;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Ownership;
import java.util.concurrent.CompletableFuture;

/**
 * Lets {@link EtcdStore} ensure that only a namespace's current owner can commit to it. Namespaces are owned in groups
 * called slots. A gateway claims a slot by writing the slot's key in etcd, and each of its commits succeeds only if
 * that key is unchanged. Thread-safe.
 */
public interface CommitFence {
    /** Returns the number of the slot to which a namespace belongs. A namespace always maps to the same slot. */
    int slotOf(NamespaceName namespace);

    /** Sets the listener. Called once, before the etcd watch starts. */
    void follow(Listener listener);

    /**
     * Returns the fencing token for commits to the slot's namespaces, or 0 if this gateway does not own the slot. The
     * token is the etcd revision at which this gateway wrote its claim to the {@linkplain EtcdKeys#slot slot's key}.
     */
    long token(int slot);

    /**
     * Gives up a slot. This method is called when a commit has failed because another gateway claimed the slot or
     * committed to one of the slot's namespaces. This gateway stops acting as the owner immediately, without waiting
     * for the etcd watch to report the other gateway's write.
     */
    void lose(int slot);

    /** Permanently stops acting as the owner of any slot, without writing to etcd. */
    void abandon();

    /** Releases all slots, so that other gateways can take over immediately. Called after the last commit. */
    void close();

    /** Receives a callback when this gateway is promoted to owner of a slot or demoted to standby. */
    interface Listener {
        void promoted(int slot, Ownership ownership);

        /**
         * @return a future that completes once this gateway can no longer start a commit for any of the slot's
         *     namespaces
         */
        CompletableFuture<Void> demoted(int slot);
    }
}
