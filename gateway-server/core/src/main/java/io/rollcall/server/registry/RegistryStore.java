package io.rollcall.server.registry;

import io.rollcall.server.namespace.NamespaceName;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Stores the registry's changes. Used from one thread at a time: first the one that opens the registry, then its writer.
 *
 * <p>Several gateways may share a store. For each namespace one of them decides and commits; the others follow what it
 * commits. Namespaces change hands by the slot. A store that a gateway has to itself says so by the methods' defaults: one
 * slot, for which this gateway decides from the start and for ever.
 */
public interface RegistryStore extends AutoCloseable {
    /** How many of the latest log entries of a namespace are kept for watchers that resume (W1). */
    int HELD_ENTRIES = 4096;

    /** Limit of their total size; the oldest are dropped first. */
    long HELD_BYTES = 8 << 20;

    /** Returns the id created with the store. Revisions compare only within one id. */
    String registryId();

    /** Returns the slot of a namespace: one gateway at a time decides for all namespaces of a slot. */
    default int slot(NamespaceName namespace) {
        return 0;
    }

    /**
     * Returns the branch of the commits in a slot from now on: created each time this gateway begins to decide for it, never
     * 0. It is stored in the same commit as its first revision, so no branch that a crash could lose is ever sent.
     */
    long branch(int slot);

    /** Returns the limits of one commit. */
    default Limits limits() {
        return Limits.NONE;
    }

    /**
     * Returns the committed state by namespace, whether served or not; a missing namespace is empty.
     *
     * @throws IOException if it cannot be read or is corrupt (D3); the message says what to do
     */
    Map<NamespaceName, StoredNamespace> load() throws IOException;

    /**
     * Reports from now on which gateway decides, and what the others commit. Called once, after {@link #load}; returns
     * when it is known whether this gateway decides.
     */
    default void follow(Follower follower) {
        follower.decides(0, Tenure.FOREVER);
    }

    /**
     * Makes the batch durable, all or nothing. Returns once it is.
     *
     * @param batch within the {@link #limits}
     * @throws CommitInDoubtException if that is not known yet: {@link #settle} tells, and nothing else may be committed
     *     before
     * @throws IOException if it could not. The batch has no effect then, and the next one starts from the same state
     */
    void commit(List<NamespaceChanges> batch) throws IOException;

    /**
     * Returns whether the commit in doubt took effect. Waits for some seconds.
     *
     * @throws CommitInDoubtException if that is still not known
     */
    default boolean settle() throws IOException {
        throw new IllegalStateException("no commit is in doubt");
    }

    /**
     * Checks whether a commit would succeed, without changing anything.
     *
     * @throws IOException if it would not; the message says why
     */
    void probe() throws IOException;

    @Override
    void close();

    /**
     * How much one commit may hold.
     *
     * @param rows of nodes and of namespaces ({@link LogEntry#rows})
     * @param bytes of log entries in memory ({@link LogEntry#heldBytes}); a single entry may be larger
     */
    record Limits(int rows, long bytes) {
        static final Limits NONE = new Limits(Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Learns what gateways that share the store do. Called by one thread at a time; never waits. */
    interface Follower {
        /** This gateway decides for a slot from now on. It has been told of everything that others have committed there. */
        void decides(int slot, Tenure tenure);

        /**
         * This gateway decides no more for a slot; another one may.
         *
         * @return completes once it begins no commit there any more
         */
        CompletableFuture<Void> standsBy(int slot);

        /**
         * Changes were committed, by another gateway or by this one.
         *
         * @param branch of the gateway that committed them
         * @param entries in the order of revisions, without a gap to those before
         */
        void committed(NamespaceName namespace, long branch, List<LogEntry> entries);

        /** Some changes could not be followed; this is the state after them. */
        void reloaded(Map<NamespaceName, StoredNamespace> namespaces);
    }

    /**
     * The changes of a batch in one namespace.
     *
     * @param entries in the order of revisions; never empty
     * @param after the state after the changes
     */
    record NamespaceChanges(NamespaceName namespace, List<LogEntry> entries, NamespaceState after) {
        public NamespaceChanges {
            entries = List.copyOf(entries);
        }
    }

    /**
     * The stored state of one namespace.
     *
     * @param history the latest log entries up to the state: oldest first, without a gap
     */
    record StoredNamespace(NamespaceState state, List<LogEntry> history) {
        public StoredNamespace {
            history = List.copyOf(history);
        }
    }
}
