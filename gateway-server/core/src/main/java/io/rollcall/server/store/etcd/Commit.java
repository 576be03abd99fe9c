package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.server.leader.LeaderRegister;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Branches;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.Row.LogEntryBody;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The last commit in a namespace, as stored: the state apart from its nodes, and what has changed.
 *
 * @param nodes how many there are, to detect a lost one
 * @param ended of how many nodes the ended sessions are known
 * @param entries the latest log entries, up to the revision
 * @param format the {@link StoredFormat} of this commit and of the nodes that it wrote; null: the first
 */
record Commit(
        long revision,
        int nodes,
        int ended,
        Bootstrap bootstrap,
        LeaderRegister leader,
        List<Branches.Branch> branches,
        List<LogEntryBody> entries,
        @Nullable Integer format) {
    private static final Row<Commit> ROW = new Row<>("commit", Commit.class);

    /** @param entries the latest log entries up to the state; may be empty */
    static ByteString write(NamespaceName namespace, NamespaceState after, List<LogEntry> entries, int format)
            throws IOException {
        Commit commit = new Commit(
                after.revision(),
                after.nodes().size(),
                after.endedSessions().byNode().size(),
                after.bootstrap(),
                after.leader(),
                after.branches().oldestFirst(),
                entries.stream().map(LogEntryBody::of).toList(),
                format == StoredFormat.FIRST ? null : format);
        return Sealed.write(ROW, namespace.value(), 0, commit);
    }

    /** @throws IOException if it is damaged, or of a later version */
    static Commit read(NamespaceName namespace, ByteString value) throws IOException {
        Commit commit = Sealed.read(ROW, namespace.value(), 0, value);
        StoredFormat.requireKnown(Objects.requireNonNullElse(commit.format, StoredFormat.FIRST));
        return commit;
    }

    long firstRevision() {
        return revision - entries.size() + 1;
    }

    /** Returns the branch on which it was committed. */
    long branch() {
        return branches.isEmpty() ? 0 : branches.get(branches.size() - 1).number();
    }

    /** Returns the branch of a revision; 0: it has not been yet, or its branch is no longer known. */
    long branchOf(long past) {
        long branch = 0;
        for (Branches.Branch one : branches) {
            branch = one.first() <= past && past <= revision ? one.number() : branch;
        }
        return branch;
    }

    /** @param current the nodes of a later state, which the entries share where they have not changed since */
    List<LogEntry> entries(NodeMap current) throws IOException {
        List<LogEntry> all = new ArrayList<>(entries.size());
        for (LogEntryBody entry : entries) {
            all.add(entry.at(firstRevision() + all.size(), current));
        }
        return all;
    }
}
