package io.rollcall.server.store.etcd;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The part of etcd's content that a gateway remembers across restarts, for the {@link RollbackDetector}. The names of
 * the components are stored as JSON field names, so they must not change.
 *
 * @param registry the registry id, or an empty string if none has been seen yet
 * @param prefix the etcd prefix of the registry, which a restore reads, or null if none has been recorded
 * @param replaced the earlier ids of this registry. After etcd was restored from a snapshot, {@code adopt-restore}
 *     gives the registry a new id
 * @param keys the latest version of each key, by the key's {@linkplain EtcdKeys#name name}
 */
record SeenKeys(String registry, @Nullable String prefix, List<String> replaced, Map<String, Version> keys) {
    static final SeenKeys NONE = new SeenKeys("", null, List.of(), Map.of());

    /**
     * One version of an etcd key.
     *
     * @param modRevision the etcd revision at which the key was written
     * @param revision the namespace's revision if the key holds a namespace's latest {@link Commit}, and otherwise 0
     * @param branch the history branch of {@code revision}, or 0 if there is none
     */
    record Version(long modRevision, long revision, long branch) {
        /**
         * Returns whether {@code commit} continues the namespace's history from this version, which shows that etcd has
         * not lost this version. The commit's history must contain this version's revision, on this version's branch. A
         * commit lists only its recent branches, so a version that is older than all of them is assumed to be an
         * ancestor.
         */
        boolean isAncestorOf(Commit commit) {
            long found = commit.branchOf(revision);
            return revision <= commit.revision() && (branch == 0 || found == 0 || found == branch);
        }

        Version orLater(Version other) {
            return other.modRevision > modRevision ? other : this;
        }
    }
}
