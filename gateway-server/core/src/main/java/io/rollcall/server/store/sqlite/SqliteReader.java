package io.rollcall.server.store.sqlite;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Branches;
import io.rollcall.server.registry.EndedSessions;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.registry.RetainedHistory;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.Row.NamespaceBody;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the whole store. While reading, this class verifies the checksum of each row, and checks that each namespace
 * has the expected number of rows and no gaps in its history.
 *
 * @param connection a connection to a database of the current schema version
 */
record SqliteReader(Connection connection) {

    /**
     * The result of reading all namespaces.
     *
     * @param damaged an error message for each namespace that is corrupt. These namespaces are absent from
     *     {@code intact}.
     */
    record Namespaces(Map<NamespaceName, StoredNamespace> intact, Map<NamespaceName, String> damaged) {}

    /** @throws IOException if the store has damage that cannot be attributed to a namespace */
    Namespaces readEach() throws SQLException, IOException {
        int count = (int) Queries.number(connection, "SELECT count(*) FROM namespace");
        Namespaces namespaces = new Namespaces(new HashMap<>(), new HashMap<>());
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT number, name, body, checksum FROM namespace")) {
            while (row.next()) {
                int number = row.getInt(1);
                String name = row.getString(2);
                NamespaceBody body = null;
                try {
                    body = Row.NAMESPACE.read(name, number, row.getBytes(3), row.getLong(4));
                    namespaces.intact().put(new NamespaceName(name), read(number, name, body, count));
                } catch (IOException e) {
                    if (body == null && !isNameIntact(number, name)) {
                        // The namespace's row is corrupt, and its name may be the corrupt part. Refuse the whole store
                        // in that case. If only the garbled name were marked as damaged, the real namespace would be
                        // served as if it were empty.
                        throw e;
                    }
                    namespaces.damaged().put(new NamespaceName(name), String.valueOf(e.getMessage()));
                }
            }
        }
        for (String table : List.of("node", "ended")) {
            String orphans = "SELECT count(*) FROM " + table + " WHERE namespace NOT IN (SELECT number FROM namespace)";
            if (Queries.number(connection, orphans) > 0) {
                throw new IOException("it has nodes of a namespace whose own row is missing");
            }
        }
        return namespaces;
    }

    /**
     * Returns whether the name in a corrupt row of the {@code namespace} table is still correct. The namespace's rows
     * in the other tables include its name in their checksums. If one of those checksums is valid for this name, the
     * name is correct. This method checks the rows of the {@code branch} table, because every namespace has at least
     * one.
     */
    private boolean isNameIntact(int number, String name) throws SQLException {
        return Queries.rows(
                        connection,
                        "SELECT first, body, checksum FROM branch WHERE namespace = ?",
                        row -> Row.BRANCH.checksum(name, row.getLong(1), row.getString(2)) == row.getLong(3),
                        number)
                .contains(true);
    }

    private StoredNamespace read(int number, String name, NamespaceBody body, int namespaces)
            throws SQLException, IOException {
        NodeMap nodes = nodes(number, name);
        List<LogEntry> history = history(number, name, nodes);
        List<Branches.Branch> branches = new ArrayList<>();
        rows(Row.BRANCH, "first", number, name)
                .forEach((first, branch) -> branches.add(new Branches.Branch(branch.number(), first)));
        EndedSessions ended = endedSessions(number, name);
        NamespaceState state = NamespaceState.of(
                body.revision(), body.bootstrap(), body.leader(), nodes, ended, Branches.of(branches));
        requireCount(name, "a node", body.nodes(), nodes.size());
        requireCount(name, "an ended-session", body.ended(), ended.byNode().size());
        requireCount(name, "a branch", body.branches(), branches.size());
        if (!history.isEmpty() && history.getLast().revision() != body.revision()) {
            throw new IOException("namespace " + name
                    + " has a change log whose last entry is not at the namespace's current revision");
        }
        return new StoredNamespace(state, RetainedHistory.trim(history, namespaces, state));
    }

    private NodeMap nodes(int number, String name) throws SQLException, IOException {
        Map<Long, Node> nodes = rows(Row.NODE, "id", number, name);
        for (Map.Entry<Long, Node> row : nodes.entrySet()) {
            if (row.getValue().id().value() != row.getKey()) {
                throw outOfSequence(name, Row.NODE, row.getKey());
            }
        }
        return NodeMap.of(List.copyOf(nodes.values()));
    }

    private EndedSessions endedSessions(int number, String name) throws SQLException, IOException {
        EndedSessions ended = EndedSessions.none();
        for (Map.Entry<Long, SessionEnd[]> row :
                rows(Row.ENDED, "id", number, name).entrySet()) {
            ended = ended.with(NodeId.of(row.getKey().intValue()), List.of(row.getValue()));
        }
        return ended;
    }

    private List<LogEntry> history(int number, String name, NodeMap nodes) throws SQLException, IOException {
        List<LogEntry> history = new ArrayList<>();
        long previous = 0;
        for (Map.Entry<Long, Row.LogEntryBody> row :
                rows(Row.LOG_ENTRY, "revision", number, name).entrySet()) {
            long revision = row.getKey();
            if (!history.isEmpty() && revision != previous + 1) {
                throw outOfSequence(name, Row.LOG_ENTRY, revision);
            }
            history.add(row.getValue().at(revision, nodes));
            previous = revision;
        }
        return history;
    }

    /** Returns a namespace's rows of one table, in the order of their keys. */
    private <T> Map<Long, T> rows(Row<T> row, String keyColumn, int number, String name)
            throws SQLException, IOException {
        Map<Long, T> rows = new LinkedHashMap<>();
        try (PreparedStatement statement = connection.prepareStatement(
                "SELECT " + keyColumn + ", body, checksum FROM " + row.table() + " WHERE namespace = ? ORDER BY 1")) {
            statement.setInt(1, number);
            try (ResultSet result = statement.executeQuery()) {
                for (long previous = Long.MIN_VALUE; result.next(); previous = result.getLong(1)) {
                    long key = result.getLong(1);
                    rows.put(key, row.read(name, key, result.getBytes(2), result.getLong(3)));
                    if (key <= previous) {
                        throw outOfSequence(name, row, key);
                    }
                }
            }
        }
        return rows;
    }

    private static IOException outOfSequence(String name, Row<?> row, long key) {
        return new IOException(
                "namespace " + name + " has a row out of sequence (table \"" + row.table() + "\", key " + key + ")");
    }

    private static void requireCount(String name, String kind, int expected, int actual) throws IOException {
        if (actual != expected) {
            throw new IOException("namespace " + name + " has " + kind + " count that does not match its stored rows");
        }
    }
}
