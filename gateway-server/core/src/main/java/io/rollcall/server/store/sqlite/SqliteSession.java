package io.rollcall.server.store.sqlite;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Branches;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.store.RetainedEntries;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.Row.BranchBody;
import io.rollcall.server.store.Row.LogEntryBody;
import io.rollcall.server.store.Row.NamespaceBody;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One connection to the store, with its prepared statements. The tables refer to namespaces by numeric ids, which this
 * session caches. After an error, the session is discarded together with its cached state.
 */
final class SqliteSession {
    private final Connection connection;
    private final Map<NamespaceName, Integer> numbers = new HashMap<>();
    private final PreparedStatement putNamespace;
    private final PreparedStatement putNode;
    private final PreparedStatement dropNode;
    private final PreparedStatement putEnded;
    private final PreparedStatement addEntry;
    private final PreparedStatement dropEntries;
    private final PreparedStatement putBranch;
    private final PreparedStatement dropBranches;
    private final PreparedStatement sizesOfEntries;
    private final Map<NamespaceName, RetainedEntries> retained = new HashMap<>();

    /** @param connection a connection to a database of the current schema version */
    SqliteSession(Connection connection) throws SQLException {
        this.connection = connection;
        putNamespace =
                connection.prepareStatement("INSERT INTO namespace (number, name, body, checksum) VALUES (?, ?, ?, ?)"
                        + " ON CONFLICT (number) DO UPDATE SET body = excluded.body, checksum = excluded.checksum");
        putNode = connection.prepareStatement(
                "INSERT OR REPLACE INTO node (namespace, id, body, checksum) VALUES (?, ?, ?, ?)");
        dropNode = connection.prepareStatement("DELETE FROM node WHERE namespace = ? AND id = ?");
        putEnded = connection.prepareStatement(
                "INSERT OR REPLACE INTO ended (namespace, id, body, checksum) VALUES (?, ?, ?, ?)");
        addEntry = connection.prepareStatement(
                "INSERT INTO log_entry (namespace, revision, body, checksum) VALUES (?, ?, ?, ?)");
        dropEntries = connection.prepareStatement("DELETE FROM log_entry WHERE namespace = ? AND revision <= ?");
        putBranch = connection.prepareStatement(
                "INSERT INTO branch (namespace, first, body, checksum) VALUES (?, ?, ?, ?)");
        dropBranches = connection.prepareStatement("DELETE FROM branch WHERE namespace = ? AND first < ?");
        sizesOfEntries = connection.prepareStatement(
                "SELECT revision, octet_length(body) FROM log_entry WHERE namespace = ? ORDER BY revision");
        Queries.rows(connection, "SELECT name, number FROM namespace", it -> Map.entry(it.getString(1), it.getInt(2)))
                .forEach(row -> numbers.put(new NamespaceName(row.getKey()), row.getValue()));
    }

    Connection connection() {
        return connection;
    }

    /** Writes a batch of changes. Must be called in a transaction. */
    void write(List<NamespaceChanges> batch) throws SQLException, IOException {
        for (NamespaceChanges changes : batch) {
            if (changes.isErasure()) {
                erase(changes.namespace(), changes.after());
            } else {
                write(changes);
            }
        }
    }

    /** Removes all rows of a namespace. Must be called in a transaction. */
    void forget(NamespaceName namespace) throws SQLException {
        deleteContent(namespace);
        Queries.execute(connection, "DELETE FROM namespace WHERE name = ?", namespace.value());
        numbers.remove(namespace);
    }

    private int numberOf(NamespaceName namespace) throws SQLException {
        if (!numbers.containsKey(namespace)) {
            numbers.put(namespace, (int) Queries.number(connection, "SELECT max(number) FROM namespace") + 1);
        }
        return numbers.get(namespace);
    }

    private void erase(NamespaceName namespace, NamespaceState empty) throws SQLException, IOException {
        deleteContent(namespace);
        fill(namespace, new StoredNamespace(empty, List.of()));
    }

    private void deleteContent(NamespaceName namespace) throws SQLException {
        for (Row<?> rows : List.of(Row.NODE, Row.ENDED, Row.LOG_ENTRY, Row.BRANCH)) {
            Queries.execute(
                    connection,
                    "DELETE FROM " + rows.table() + " WHERE namespace = (SELECT number FROM namespace WHERE name = ?)",
                    namespace.value());
        }
        retained.remove(namespace);
    }

    /** Writes whole namespaces into empty tables. Must be called in a transaction. */
    void fill(Map<NamespaceName, StoredNamespace> namespaces) throws SQLException, IOException {
        for (Map.Entry<NamespaceName, StoredNamespace> namespace : namespaces.entrySet()) {
            fill(namespace.getKey(), namespace.getValue());
        }
    }

    private void fill(NamespaceName namespace, StoredNamespace stored) throws SQLException, IOException {
        NamespaceState state = stored.state();
        String name = namespace.value();
        int number = numberOf(namespace);
        for (Node node : state.nodes().values()) {
            put(putNode, Row.NODE, number, name, node.id().value(), node);
        }
        for (NodeId id : state.endedSessions().byNode().keySet()) {
            put(putEnded, Row.ENDED, number, name, id.value(), ended(state, id));
        }
        for (LogEntry entry : stored.history()) {
            put(addEntry, Row.LOG_ENTRY, number, name, entry.revision(), LogEntryBody.of(entry));
        }
        for (Branches.Branch branch : state.branches().oldestFirst()) {
            put(putBranch, Row.BRANCH, number, name, branch.first(), new BranchBody(branch.number()));
        }
        putNamespace(number, name, NamespaceBody.of(state));
    }

    private static SessionEnd[] ended(NamespaceState state, NodeId id) {
        return state.endedSessions().of(id).toArray(SessionEnd[]::new);
    }

    private void write(NamespaceChanges changes) throws SQLException, IOException {
        NamespaceState after = changes.after();
        String name = changes.namespace().value();
        int number = numberOf(changes.namespace());
        List<LogEntry> entries = changes.entries();
        for (Map.Entry<NodeId, Boolean> touched : changes.changedNodes().entrySet()) {
            NodeId id = touched.getKey();
            Optional<Node> node = after.node(id);
            if (node.isPresent()) {
                put(putNode, Row.NODE, number, name, id.value(), node.get());
            } else {
                Queries.update(dropNode, number, id.value());
            }
            if (touched.getValue()) {
                put(putEnded, Row.ENDED, number, name, id.value(), ended(after, id));
            }
        }
        RetainedEntries retention = retainedEntries(changes.namespace(), number);
        Map<Long, Integer> sizes = new HashMap<>();
        for (LogEntry entry : entries) {
            sizes.put(
                    entry.revision(),
                    put(addEntry, Row.LOG_ENTRY, number, name, entry.revision(), LogEntryBody.of(entry)));
        }
        writeBranches(
                number, name, after.branches().oldestFirst(), entries.getFirst().revision());
        Queries.update(
                dropEntries, number, retention.add(entries, entry -> sizes.getOrDefault(entry.revision(), 0)) - 1);
        putNamespace(number, name, NamespaceBody.of(after));
    }

    /**
     * If the changes being committed start a new branch of the namespace's history (comparable to a PostgreSQL
     * timeline), writes a row for that branch. Also deletes the rows of the old branches that the namespace no longer
     * retains.
     */
    private void writeBranches(int number, String name, List<Branches.Branch> branches, long firstOfBatch)
            throws SQLException, IOException {
        for (Branches.Branch branch : branches) {
            if (branch.first() >= firstOfBatch) {
                put(putBranch, Row.BRANCH, number, name, branch.first(), new BranchBody(branch.number()));
                Queries.update(dropBranches, number, branches.getFirst().first());
            }
        }
    }

    private void putNamespace(int number, String name, NamespaceBody body) throws SQLException, IOException {
        String text = Row.NAMESPACE.write(body);
        Queries.update(putNamespace, number, name, text, Row.NAMESPACE.checksum(name, number, text));
    }

    /** Writes one row, and returns the length of its JSON body. */
    private static <T> int put(PreparedStatement statement, Row<T> row, int number, String name, long key, T value)
            throws SQLException, IOException {
        String body = row.write(value);
        Queries.update(statement, number, key, body, row.checksum(name, key, body));
        return body.length();
    }

    /**
     * Returns the object that tracks which of a namespace's change log entries are retained. This information is loaded
     * from the database on first use and then cached. Caching is safe because only this session writes those entries.
     */
    private RetainedEntries retainedEntries(NamespaceName namespace, int number) throws SQLException {
        RetainedEntries cached = retained.get(namespace);
        if (cached == null) {
            cached = new RetainedEntries();
            sizesOfEntries.setInt(1, number);
            try (ResultSet row = sizesOfEntries.executeQuery()) {
                while (row.next()) {
                    cached.addExisting(row.getLong(1), row.getInt(2));
                }
            }
            retained.put(namespace, cached);
        }
        return cached;
    }
}
