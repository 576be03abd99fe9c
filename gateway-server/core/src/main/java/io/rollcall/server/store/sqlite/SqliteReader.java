package io.rollcall.server.store.sqlite;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.Branches;
import io.rollcall.server.registry.EndedSessions;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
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
import java.util.List;
import java.util.Map;

/**
 * Reads the whole store. While reading, this class verifies the checksum of each row, and checks that each namespace
 * has the expected number of rows and no gaps in its history. If the store is corrupt, an {@link IOException} describes
 * the problem.
 */
final class SqliteReader {
    private final Connection connection;
    private final boolean hasBranches;

    /** @param connection a connection to a database of the current or an earlier schema version */
    SqliteReader(Connection connection) throws SQLException {
        this.connection = connection;
        this.hasBranches = Sqlite.queryInt(connection, "PRAGMA user_version") >= Schema.WITH_BRANCHES;
    }

    Map<NamespaceName, StoredNamespace> read() throws SQLException, IOException {
        Map<NamespaceName, StoredNamespace> namespaces = new HashMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT number, name, body, checksum FROM namespace")) {
            while (row.next()) {
                int number = row.getInt(1);
                String name = row.getString(2);
                NamespaceBody body = Row.NAMESPACE.read(name, number, row.getBytes(3), row.getLong(4));
                namespaces.put(new NamespaceName(name), read(number, name, body));
            }
        }
        for (String table : List.of("node", "ended")) {
            String orphans = "SELECT count(*) FROM " + table + " WHERE namespace NOT IN (SELECT number FROM namespace)";
            if (Sqlite.queryInt(connection, orphans) > 0) {
                throw new IOException("it has nodes of a namespace whose own row is missing");
            }
        }
        return namespaces;
    }

    private StoredNamespace read(int number, String name, NamespaceBody body) throws SQLException, IOException {
        NodeSink nodes = new NodeSink();
        forEach("SELECT id, body, checksum FROM node WHERE namespace = ? ORDER BY id", Row.NODE, number, name, nodes);
        EndedSessionSink ended = new EndedSessionSink();
        forEach("SELECT id, body, checksum FROM ended WHERE namespace = ?", Row.ENDED, number, name, ended);
        NodeMap byId = NodeMap.of(nodes.ascending);
        LogEntrySink entries = new LogEntrySink(byId);
        forEach(
                "SELECT revision, body, checksum FROM step WHERE namespace = ? ORDER BY revision",
                Row.LOG_ENTRY,
                number,
                name,
                entries);
        BranchSink branches = new BranchSink();
        if (hasBranches) {
            forEach(
                    "SELECT first, body, checksum FROM branch WHERE namespace = ? ORDER BY first",
                    Row.BRANCH,
                    number,
                    name,
                    branches);
        }
        NamespaceState state = NamespaceState.of(
                body.revision(),
                body.bootstrap(),
                body.leader(),
                byId,
                ended.endedSessions,
                Branches.of(branches.oldestFirst));
        require(name, state.nodes().size() == body.nodes(), "has a node count that does not match its stored rows");
        require(
                name,
                state.endedSessions().byNode().size() == body.ended(),
                "has an ended-session count that does not match its stored rows");
        require(
                name,
                body.branches() == null || body.branches() == branches.oldestFirst.size(),
                "has a branch count that does not match its stored rows");
        require(
                name,
                entries.oldestFirst.isEmpty() || entries.next == body.revision() + 1,
                "has a change log whose last entry is not at the namespace's current revision");
        return new StoredNamespace(state, entries.oldestFirst);
    }

    private <T> void forEach(String query, Row<T> row, int number, String name, Sink<T> sink)
            throws SQLException, IOException {
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            statement.setInt(1, number);
            try (ResultSet result = statement.executeQuery()) {
                while (result.next()) {
                    long key = result.getLong(1);
                    if (!sink.accept(key, row.read(name, key, result.getBytes(2), result.getLong(3)))) {
                        throw new IOException("namespace " + name + " has a row out of sequence (table \"" + row.table()
                                + "\", key " + key + ")");
                    }
                }
            }
        }
    }

    private static void require(String namespace, boolean condition, String problem) throws IOException {
        if (!condition) {
            throw new IOException("namespace " + namespace + " " + problem);
        }
    }

    /** Consumes rows in key order. {@code accept} returns false if a row is out of sequence. */
    private interface Sink<T> {
        boolean accept(long key, T value) throws IOException;
    }

    private static final class NodeSink implements Sink<Node> {
        private final List<Node> ascending = new ArrayList<>();
        private long last;

        @Override
        public boolean accept(long key, Node node) {
            boolean isValid = node.id().value() == key && key > last;
            ascending.add(node);
            last = key;
            return isValid;
        }
    }

    private static final class EndedSessionSink implements Sink<SessionEnd[]> {
        private EndedSessions endedSessions = EndedSessions.none();

        @Override
        public boolean accept(long key, SessionEnd[] newestFirst) {
            endedSessions = endedSessions.with(NodeId.of((int) key), List.of(newestFirst));
            return true;
        }
    }

    private static final class BranchSink implements Sink<Row.BranchBody> {
        private final List<Branches.Branch> oldestFirst = new ArrayList<>();

        @Override
        public boolean accept(long first, Row.BranchBody body) {
            oldestFirst.add(new Branches.Branch(body.number(), first));
            return true;
        }
    }

    private static final class LogEntrySink implements Sink<Row.LogEntryBody> {
        private final NodeMap current;
        private final List<LogEntry> oldestFirst = new ArrayList<>();
        private long next;

        LogEntrySink(NodeMap current) {
            this.current = current;
        }

        @Override
        public boolean accept(long revision, Row.LogEntryBody body) throws IOException {
            boolean isNext = oldestFirst.isEmpty() || revision == next;
            oldestFirst.add(body.at(revision, current));
            next = revision + 1;
            return isNext;
        }
    }
}
