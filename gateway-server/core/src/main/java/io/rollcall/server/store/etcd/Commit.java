package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Branches;
import io.rollcall.server.registry.EndedSessions;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.leader.LeaderRegister;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.Row.LogEntryBody;
import io.rollcall.server.store.StorageFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The stored form of a namespace's latest commit: the namespace's state without its nodes, and the log entries of the
 * commit.
 *
 * @param nodes the number of nodes, used to detect that a node's key is missing from etcd
 * @param ended the number of nodes that have at least one ended session
 * @param entries the latest log entries, ending at {@code revision}
 * @param format the {@link StorageFormat} of this record and of the node records in the same commit
 */
record Commit(
        long revision,
        int nodes,
        int ended,
        Bootstrap bootstrap,
        LeaderRegister leader,
        List<Branches.Branch> branches,
        List<LogEntryBody> entries,
        int format) {
    private static final Row<Commit> ROW = new Row<>("commit", Commit.class);

    /**
     * Encodes a commit as the value of the namespace's key in etcd.
     *
     * @param after the namespace's state after the commit
     * @param entries the namespace's latest log entries, which may be empty. The last entry must have the same revision
     *     as {@code after}.
     */
    static ByteString write(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) throws IOException {
        Commit commit = new Commit(
                after.revision(),
                after.nodes().size(),
                after.endedSessions().byNode().size(),
                after.bootstrap(),
                after.leader(),
                after.branches().oldestFirst(),
                entries.stream().map(LogEntryBody::of).toList(),
                StorageFormat.ETCD.newest());
        return ChecksummedValue.write(ROW, namespace.value(), 0, commit);
    }

    /** @throws IOException if the value is corrupt or was written in a newer format */
    static Commit read(NamespaceName namespace, ByteString value) throws IOException {
        Commit commit = ChecksummedValue.read(ROW, namespace.value(), 0, value);
        FormatKey.requireNotTooNew(commit.format);
        return commit;
    }

    /**
     * Like {@link #read}, but returns empty if the value is corrupt. The caller need not report the corruption, because
     * {@link Snapshot} does so when it loads the namespace.
     */
    static Optional<Commit> readIfIntact(NamespaceName namespace, ByteString value) throws FormatKey.TooNewException {
        try {
            return Optional.of(read(namespace, value));
        } catch (FormatKey.TooNewException e) {
            throw e;
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Returns whether this commit erased the namespace. */
    boolean isErasure() {
        return entries.isEmpty() && nodes == 0 && ended == 0;
    }

    NamespaceState state(NodeMap nodeMap, EndedSessions endedSessions) {
        return NamespaceState.of(revision, bootstrap, leader, nodeMap, endedSessions, Branches.of(branches));
    }

    /** Returns whether this is the first commit of a namespace, which may begin at any revision. */
    boolean beginsHistory() {
        return !branches.isEmpty() && branches.getFirst().first() == firstRevision();
    }

    long firstRevision() {
        return revision - entries.size() + 1;
    }

    /**
     * Returns the number of this commit's history branch (comparable to a PostgreSQL timeline), or 0 if there is none.
     */
    long branch() {
        return branches.isEmpty() ? 0 : branches.getLast().number();
    }

    /**
     * Returns the number of the history branch to which a revision belongs. Returns 0 if the revision is later than
     * this commit, or if the revision's branch is no longer retained.
     */
    long branchOf(long pastRevision) {
        return pastRevision > revision ? 0 : Branches.of(branches).of(pastRevision);
    }

    /**
     * Returns the log entries of this commit.
     *
     * @param current the namespace's current nodes. If an entry's node has not changed since the commit, the entry
     *     reuses the instance from this map to save memory.
     */
    List<LogEntry> entries(NodeMap current) throws IOException {
        List<LogEntry> all = new ArrayList<>(entries.size());
        for (LogEntryBody entry : entries) {
            all.add(entry.at(firstRevision() + all.size(), current));
        }
        return all;
    }
}
