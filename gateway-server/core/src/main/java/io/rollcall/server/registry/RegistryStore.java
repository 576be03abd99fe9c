package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Persists the registry's changes. Used by one thread at a time: first by the thread that opens the registry, and then
 * by the writer.
 *
 * <p>Several gateways may share a store. For each namespace, one gateway (the owner) commits changes, and the other
 * gateways receive those changes from the store. Ownership is assigned per slot, which is a group of namespaces. The
 * default methods describe a store that is not shared. Such a store has a single slot, which this gateway owns
 * permanently.
 */
public interface RegistryStore extends AutoCloseable {
    /** The number of recent log entries retained per namespace, so that watchers can resume (W1). */
    int RETAINED_ENTRIES = 4096;

    /** The maximum total size of a namespace's retained log entries. The oldest entries are dropped first. */
    long RETAINED_BYTES = 8 << 20;

    /**
     * Returns the id that was generated when the store was created. Two revisions are comparable only if both come from
     * a registry with the same id.
     */
    String registryId();

    /** Returns the slot of a namespace. All namespaces in a slot have the same owner. */
    default int slot(NamespaceName namespace) {
        return 0;
    }

    /**
     * Returns the number of the {@linkplain Branches branch} (a line of history, like a PostgreSQL timeline) that
     * future commits in the slot will belong to. The number is never 0. A new branch is created each time this gateway
     * becomes the slot's owner.
     *
     * <p>The branch number is stored in the same commit as the branch's first revision. Clients therefore learn the
     * number only after it is durable.
     */
    long branch(int slot);

    /**
     * Returns the object that reports whether the state that this store has passed to the {@link Follower} is up to
     * date. May be called from any thread.
     */
    default Freshness freshness() {
        return Freshness.ALWAYS_CURRENT;
    }

    /** Returns the maximum size of a single commit. */
    default Limits limits() {
        return Limits.NONE;
    }

    /**
     * Returns the committed state of every stored namespace, including those that this gateway does not serve. Treat a
     * namespace that is absent from the result as empty, unless it is {@link #damaged}.
     *
     * @throws IOException if the whole store is unreadable or corrupt (D3); the message explains how to recover
     */
    Map<NamespaceName, StoredNamespace> load() throws IOException;

    /** Returns the namespaces that {@link #load} omitted because their data is corrupt, each with the problem. */
    default Map<NamespaceName, String> damaged() {
        return Map.of();
    }

    /**
     * Starts notifying {@code follower} when ownership changes or another gateway commits. Called once, after
     * {@link #load}. Returns once this gateway's initial ownership is known.
     */
    default void follow(Follower follower) {
        follower.promoted(0, Ownership.PERMANENT);
    }

    /**
     * Commits the batch atomically, and returns once it is durable.
     *
     * @param batch the changes, which must be within the {@link #limits}
     * @throws CommitInDoubtException if it is unknown whether the commit took effect. Nothing else may be committed
     *     until {@link #resolveCommit} has determined the outcome
     * @throws OwnershipLostException if this gateway has lost one of the namespaces since it built the batch
     * @throws IOException if the commit failed. The batch then has no effect, and the next batch starts from the same
     *     state
     */
    void commit(List<NamespaceChanges> batch) throws IOException;

    /**
     * Removes a namespace whose stored state is empty, including its revision. Does nothing if the store does not have
     * the namespace. This gateway must own the namespace.
     *
     * @throws IOException if the namespace may still be stored
     */
    void forget(NamespaceName namespace) throws IOException;

    /**
     * Returns whether the commit that last threw {@link CommitInDoubtException} took effect. May block for several
     * seconds.
     *
     * @throws CommitInDoubtException if the outcome is still unknown
     */
    default boolean resolveCommit() throws IOException {
        throw new IllegalStateException("resolveCommit() was called, but no commit has an unknown outcome");
    }

    /**
     * Checks whether a commit would succeed, without changing anything.
     *
     * @throws IOException if a commit would fail; the message gives the reason
     */
    void probe() throws IOException;

    @Override
    void close();

    /**
     * The size limits of one commit.
     *
     * @param rows the maximum number of rows that one commit may write. The commit needs one row for each node change
     *     ({@link LogEntry#rows}), and one for each namespace that it changes
     * @param bytes the maximum total in-memory size of the log entries ({@link LogEntry#estimatedBytes}). A commit with
     *     only one entry may exceed this limit
     */
    record Limits(int rows, long bytes) {
        static final Limits NONE = new Limits(Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    /**
     * Receives ownership changes and commits from a shared store. The methods are called by one thread at a time, and
     * must not block.
     */
    interface Follower {
        /**
         * Called when this gateway becomes the owner of a slot. By then, this follower has received all commits from
         * the slot's previous owners.
         */
        void promoted(int slot, Ownership ownership);

        /**
         * Called when this gateway stops being the owner of a slot.
         *
         * @return a future that completes once this gateway will start no further commits for the slot's namespaces
         */
        CompletableFuture<Void> demoted(int slot);

        /**
         * Called when changes were committed, by this gateway or by another one.
         *
         * @param branch the number of the {@linkplain Branches history branch} on which the changes were committed
         * @param entries the changes in revision order, with no gap after the previously reported ones. Only the first
         *     changes of a new namespace can begin at a higher revision (see {@link Registry#startAt})
         */
        void committed(NamespaceName namespace, long branch, List<LogEntry> entries);

        /**
         * Called when this gateway has missed some changes and has reloaded the store, or when a namespace was erased.
         * The argument is the current state of the affected namespaces.
         */
        void reloaded(Map<NamespaceName, StoredNamespace> namespaces);

        /**
         * Called when a gateway has {@linkplain RegistryStore#forget removed} a namespace from the store. If this
         * gateway has missed some changes, it may never have received the namespace's erasure.
         *
         * @param upTo the highest revision that the removed namespace can have had. A state with a higher revision
         *     belongs to a new namespace of the same name, and is kept.
         */
        void forgotten(NamespaceName namespace, long upTo);

        /**
         * Called when a namespace's stored data cannot be read. Commits to that namespace are not reported again until
         * it has been passed to {@link #reloaded}.
         */
        void damaged(NamespaceName namespace, String problem);

        /**
         * Runs a task once all changes that the store has passed to this follower so far are visible to readers. The
         * task must not block.
         */
        void whenApplied(Runnable task);
    }

    /**
     * The changes that one batch makes to one namespace.
     *
     * @param entries the changes in revision order; empty only for an erasure
     * @param after the state after the changes
     */
    record NamespaceChanges(NamespaceName namespace, List<LogEntry> entries, NamespaceState after) {
        public NamespaceChanges {
            entries = List.copyOf(entries);
        }

        /**
         * Returns whether these changes erase the namespace. The store must then replace all of the namespace's data
         * with {@link #after}, which is an empty state.
         */
        public boolean isErasure() {
            return entries.isEmpty();
        }

        /**
         * Returns a map with one key for each node that the log entries change. The value is true if one of the entries
         * ended a session of that node.
         */
        public Map<NodeId, Boolean> changedNodes() {
            Map<NodeId, Boolean> changed = new LinkedHashMap<>();
            for (LogEntry entry : entries) {
                Change change = entry.change();
                change.nodeId()
                        .ifPresent(node -> changed.merge(node, change.ended().isPresent(), Boolean::logicalOr));
            }
            return changed;
        }
    }

    /**
     * The stored state of one namespace.
     *
     * @param history the most recent log entries leading up to the state, oldest first and without gaps
     */
    record StoredNamespace(NamespaceState state, List<LogEntry> history) {
        public StoredNamespace {
            history = List.copyOf(history);
        }
    }
}
