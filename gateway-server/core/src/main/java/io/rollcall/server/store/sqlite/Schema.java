package io.rollcall.server.store.sqlite;

import io.rollcall.server.store.Row;
import io.rollcall.server.store.StorageFormat;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The database tables and their migrations. Each migration step runs in a transaction that also increments SQLite's
 * {@code user_version}. A released step never changes.
 *
 * <p>A step changes only tables and indexes. It must not convert the JSON in a row, because that would not reach the
 * same records in etcd or in a backup, and would break the hash chains of the audit log.
 *
 * <pre>
 *   table        key                         content
 *   registry     (one row)                   the registry id
 *   namespace    name                        the namespace's numeric id, revision, bootstrap state and leader
 *   node         namespace, node id          the node
 *   ended        namespace, node id          how the node's latest sessions ended
 *   log_entry    namespace, revision         an entry of the namespace's change log
 *   branch       namespace, first revision   a branch of the history (comparable to a PostgreSQL timeline)
 *   record       kind, key                   a record of the RecordStore, such as an account or a tenant's CA
 *   audit_record id                          a record of the audit log (see the audit package)
 *   audit_chain  name                        the state of one of the audit log's hash chains
 *   audit_scope  name                        where the audit records of the latest namespace with this name begin
 * </pre>
 *
 * A {@code body} column contains JSON (see {@link Row}). A {@code checksum} column covers the row's key and body.
 *
 * @param steps the SQL statements of each version. The first step creates the oldest {@link StorageFormat} in an
 *     empty database, and each further step upgrades it by one version.
 */
record Schema(List<List<String>> steps) {
    private static final int FIRST_VERSION = StorageFormat.SQLITE.oldest();

    private static final List<String> STORE_TABLES = List.of(
            "CREATE TABLE registry (one INTEGER PRIMARY KEY CHECK (one = 1), id TEXT NOT NULL) STRICT",
            """
            CREATE TABLE namespace (
              number INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, body TEXT NOT NULL, checksum INTEGER NOT NULL
            ) STRICT""",
            namespaceTable("node", "id"),
            namespaceTable("ended", "id"),
            namespaceTable("log_entry", "revision"),
            namespaceTable("branch", "first"),
            """
            CREATE TABLE record (
              kind TEXT NOT NULL, key TEXT NOT NULL, json TEXT NOT NULL, PRIMARY KEY (kind, key)
            ) STRICT, WITHOUT ROWID""");

    /**
     * The tables of the audit log. The index on {@code chain} and {@code seq} is deliberately not unique. With a unique
     * index, someone could block the audit log by inserting a row with a hash chain's next sequence number. Every later
     * write of the gateway would conflict with that row.
     */
    private static final List<String> AUDIT_TABLES = List.of(
            """
            CREATE TABLE audit_record (
              id INTEGER PRIMARY KEY, chain TEXT NOT NULL, seq INTEGER NOT NULL,
              scope TEXT NOT NULL, category TEXT, number INTEGER NOT NULL, text TEXT NOT NULL
            ) STRICT""",
            "CREATE INDEX audit_record_chain ON audit_record (chain, seq)",
            "CREATE INDEX audit_record_listed ON audit_record (scope, category, number) WHERE category IS NOT NULL",
            """
            CREATE TABLE audit_chain (
              name TEXT PRIMARY KEY, seq INTEGER NOT NULL, hash TEXT NOT NULL,
              deleted_seq INTEGER NOT NULL, bytes INTEGER NOT NULL
            ) STRICT, WITHOUT ROWID""",
            """
            CREATE TABLE audit_scope (
              name TEXT PRIMARY KEY, namespace_id TEXT NOT NULL, after_number INTEGER NOT NULL
            ) STRICT, WITHOUT ROWID""");

    // The statements that lead to each version. A version in which only records have changed needs no entry.
    private static final Map<Integer, List<String>> STORE_STEPS = Map.of(FIRST_VERSION, STORE_TABLES);
    private static final Map<Integer, List<String>> AUDIT_STEPS = Map.of(FIRST_VERSION, AUDIT_TABLES);

    /** Returns the schema of a database that holds the store and the audit log. */
    static Schema current() {
        return of(List.of(STORE_STEPS, AUDIT_STEPS));
    }

    /** Returns the schema of a database that holds only the audit log. */
    static Schema ofAuditLog() {
        return of(List.of(AUDIT_STEPS));
    }

    private static Schema of(List<Map<Integer, List<String>>> parts) {
        return new Schema(IntStream.rangeClosed(FIRST_VERSION, StorageFormat.SQLITE.newest())
                .mapToObj(version -> parts.stream()
                        .flatMap(part -> part.getOrDefault(version, List.of()).stream())
                        .toList())
                .toList());
    }

    /**
     * Returns the {@code CREATE TABLE} statement for a table whose primary key consists of a namespace and
     * {@code keyColumn}. The statement is part of the first schema version, so it must not change.
     */
    private static String namespaceTable(String table, String keyColumn) {
        return """
                CREATE TABLE %1$s (
                  namespace INTEGER NOT NULL, %2$s INTEGER NOT NULL, body TEXT NOT NULL, checksum INTEGER NOT NULL,
                  PRIMARY KEY (namespace, %2$s)
                ) STRICT, WITHOUT ROWID""".formatted(table, keyColumn);
    }

    /**
     * Upgrades the database to this schema's version.
     * @throws IOException if the database was written by a newer gateway; the message explains what to do
     */
    void upgrade(Connection connection) throws SQLException, IOException {
        int next = Math.max(FIRST_VERSION, requireSupported(connection) + 1);
        for (int version = next; version <= newestVersion(); version++) {
            upgradeTo(version, connection);
        }
    }

    private int newestVersion() {
        return FIRST_VERSION + steps.size() - 1;
    }

    /**
     * @return the database's schema version
     * @throws IOException if the database was written by a newer gateway; the message explains what to do
     */
    int requireSupported(Connection connection) throws SQLException, IOException {
        int version = (int) Queries.number(connection, "PRAGMA user_version");
        if (version > newestVersion()) {
            String problem = "it has schema version " + version + ", but this gateway supports only up to version "
                    + newestVersion();
            throw new UnusableDatabaseException(
                    "the store was written by a newer gateway (" + problem
                            + "); start the newer gateway, or restore a backup from before the upgrade",
                    problem,
                    null);
        }
        return version;
    }

    private void upgradeTo(int version, Connection connection) throws SQLException, IOException {
        Sqlite.inTransaction(connection, open -> {
            for (String sql : steps.get(version - FIRST_VERSION)) {
                Queries.execute(open, sql);
            }
            Queries.execute(open, "PRAGMA user_version = " + version);
        });
    }
}
