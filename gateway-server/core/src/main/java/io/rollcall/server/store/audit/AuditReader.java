package io.rollcall.server.store.audit;

import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Uninterruptibles;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.audit.AuditEvent.Category;
import io.rollcall.server.store.sqlite.AuditDatabase;
import io.rollcall.server.store.sqlite.Queries;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;

/**
 * Reads the audit tables, even while a gateway is writing to them. Every query is kept short, because SQLite cannot
 * reuse its write-ahead log while a query is open. A long scan therefore consists of many queries, and
 * {@link AuditRetention} may delete old records between them.
 *
 * <p>Thread-safe. Concurrent queries use separate connections, so one tenant's query never waits for another's (I1).
 */
public final class AuditReader implements AutoCloseable {
    private static final int MAX_IDLE_CONNECTIONS = 3;
    private static final int MAX_BATCH_BYTES = 1 << 20;

    private static final String AFTER_ID = "WHERE id > ? ORDER BY id";
    private static final String IN_SCOPES = "scope IN " + Queries.LIST + " AND category IN " + Queries.LIST;

    /**
     * Selects the distinct scopes, which are the namespaces that have records, plus the scope of the gateway itself.
     * The query needs one index lookup per scope, instead of scanning the whole index.
     */
    private static final String SELECT_SCOPES = """
            WITH RECURSIVE found (name) AS (
              SELECT min(scope) FROM audit_record WHERE category IS NOT NULL
              UNION ALL
              SELECT (SELECT min(scope) FROM audit_record WHERE category IS NOT NULL AND scope > name)
              FROM found WHERE name IS NOT NULL
            ) SELECT name FROM found WHERE name IS NOT NULL""";

    /**
     * Selects one page of records for the console's Events page, newest first. The query uses an index that orders the
     * records of each scope (a namespace or the gateway) by time. SQLite can therefore stop reading a scope as soon as
     * it reaches records that are too old for the page.
     */
    static final String SELECT_LISTED = "SELECT id, seq, text, scope, category, number FROM audit_record WHERE id IN"
            + " (SELECT id FROM audit_record WHERE " + IN_SCOPES
            + " AND number > ? AND number <= ? AND (number < ? OR scope < ?)"
            + " ORDER BY number DESC, scope DESC LIMIT ?)";

    static final String SELECT_OLDEST = "SELECT min(number) FROM audit_record WHERE " + IN_SCOPES + " AND number > ?";

    /**
     * Computes the size of the audit tables by subtracting all other tables from the pages in use. This avoids reading
     * the audit tables, which can be large.
     */
    private static final String SELECT_DISK_BYTES = """
            SELECT (page_count - freelist_count) * page_size - (
              SELECT total((SELECT pgsize FROM dbstat WHERE name = other.name AND aggregate = TRUE))
              FROM sqlite_schema AS other WHERE tbl_name NOT IN ('audit_record', 'audit_chain', 'audit_scope')
            ) FROM pragma_page_count, pragma_freelist_count, pragma_page_size""";

    private static final String SELECT_OVERSTATED_BYTES = """
            SELECT total(bytes - (SELECT total(length(text)) FROM audit_record WHERE chain = name))
            FROM audit_chain WHERE name = ?""";

    /** A query can scan the whole log, which must not hold up a shutdown. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final Path database;
    private final BlockingQueue<Connection> idle = new ArrayBlockingQueue<>(MAX_IDLE_CONNECTIONS);

    /**
     * Each query holds the read lock, and {@link #close} takes the write lock. A read-only connection that outlived the
     * writing one would leave SQLite's write-ahead log behind, or create it again.
     */
    private final ReadWriteLock closing = new ReentrantReadWriteLock();

    private volatile boolean isClosed;

    AuditReader(Path database) {
        this.database = database;
    }

    /** A stored record, whose text may have been tampered with. */
    record Row(long id, long seq, String text) {
        private static Row of(ResultSet row) throws SQLException {
            return new Row(row.getLong(1), row.getLong(2), row.getString(3));
        }
    }

    /**
     * A record that is listed on the Events page.
     *
     * @param scope the namespace whose users may see the record, or {@link AuditEvent#GATEWAY_SCOPE}
     * @param number the record's time in microseconds, raised if necessary to be unique within the scope
     * @param text the record as JSON
     */
    public record ListedRecord(long id, long seq, String text, String scope, Category category, long number) {
        public static final Comparator<ListedRecord> NEWEST_FIRST = Comparator.comparingLong(ListedRecord::number)
                .thenComparing(ListedRecord::scope)
                .reversed();

        /** Returns whether the text is a record that matches its own hash. */
        public boolean isIntact() {
            return AuditRecord.parse(text).filter(AuditRecord::isHashValid).isPresent();
        }

        private static ListedRecord of(ResultSet row) throws SQLException {
            Category category = Category.valueOf(row.getString(5));
            return new ListedRecord(
                    row.getLong(1), row.getLong(2), row.getString(3), row.getString(4), category, row.getLong(6));
        }
    }

    /** Receives stored records. No query is open during a call, so the consumer may block. */
    interface RowConsumer {
        void accept(Row row) throws IOException;
    }

    /**
     * Passes all records after the given ID to the consumer in order. Records that are added during the call may or may
     * not be included.
     */
    void forEachAfter(long id, RowConsumer consumer) throws IOException {
        List<Row> batch = batch(AFTER_ID, id);
        while (!batch.isEmpty()) {
            for (Row row : batch) {
                consumer.accept(row);
            }
            boolean isFull =
                    batch.stream().mapToLong(row -> row.text().length()).sum() >= MAX_BATCH_BYTES;
            batch = isFull ? batch(AFTER_ID, batch.getLast().id()) : List.of();
        }
    }

    /** Returns the log's most recent records, newest first, up to about {@link #MAX_BATCH_BYTES} of text. */
    List<Row> newest() throws IOException {
        return batch("ORDER BY id DESC");
    }

    /**
     * Returns up to {@code limit} of a hash chain's oldest records, oldest first. Stops earlier if their total length
     * reaches {@link #MAX_BATCH_BYTES}.
     */
    List<Row> oldest(String chain, int limit) throws IOException {
        return batch("WHERE chain = ? ORDER BY seq LIMIT ?", chain, limit);
    }

    /**
     * Returns the record of a hash chain that has the number and hash in {@code head}, or empty if that record is
     * missing or was modified.
     */
    Optional<AuditRecord> find(String chain, ChainHead head) throws IOException {
        return batch("WHERE chain = ? AND seq = ? LIMIT 1", chain, head.seq()).stream()
                .flatMap(row -> AuditRecord.parse(row.text()).stream())
                .filter(record -> record.head().equals(head) && record.isHashValid())
                .findFirst();
    }

    /** Returns the log's newest checkpoint, or empty if there is none or it was modified. */
    Optional<AuditRecord> newestCheckpoint() throws IOException {
        String isCheckpoint = "chain = ? AND category IS NULL";
        return batch("WHERE " + isCheckpoint + " ORDER BY seq DESC LIMIT 1", Chain.CHECKPOINTS).stream()
                .flatMap(row -> AuditRecord.parse(row.text()).stream())
                .filter(AuditRecord::isHashValid)
                .findFirst();
    }

    Map<String, Chain> chains() throws IOException {
        return read(Chain::readAll);
    }

    long lastId() throws IOException {
        return read(connection -> Queries.number(connection, "SELECT max(id) FROM audit_record"));
    }

    /**
     * Returns the disk space that the audit tables and their indexes occupy. This method reads all other tables of the
     * database, because it subtracts their size from the total.
     */
    long diskBytes() throws IOException {
        return read(connection -> Queries.number(connection, SELECT_DISK_BYTES));
    }

    /**
     * Returns by how many bytes the size that is stored for a hash chain exceeds the actual length of the chain's
     * records. The two differ if someone has deleted records by hand. Reads the whole chain.
     */
    long overstatedBytes(String chain) throws IOException {
        return read(connection -> Queries.number(connection, SELECT_OVERSTATED_BYTES, chain));
    }

    /**
     * Returns the scopes (namespace names, or {@link AuditEvent#GATEWAY_SCOPE}) that have records on the Events page.
     */
    public List<String> scopes() throws IOException {
        return read(connection -> Queries.strings(connection, SELECT_SCOPES));
    }

    /** Returns the names of the hash chains that belong to namespaces, including deleted ones. */
    public Set<String> namespaceChains() throws IOException {
        return Set.copyOf(
                Sets.filter(chains().keySet(), name -> NamespaceName.parse(name).isPresent()));
    }

    /**
     * Returns the {@link ListedRecord#number} up to which the records under a name belong to earlier namespaces of that
     * name, or 0 if none does. The users of the current namespace must not see those records (I1).
     *
     * @param namespaceId the ID of the current namespace, or an empty string if there is none
     */
    public long lastNumberOfEarlier(String scope, String namespaceId) throws IOException {
        return read(connection -> Queries.number(
                connection,
                "SELECT max(iif(namespace_id = ?, after_number, ?)) FROM audit_scope WHERE name = ?",
                namespaceId,
                Long.MAX_VALUE,
                scope));
    }

    /**
     * Returns one page of records for the console's Events page, newest first. Records are ordered by their
     * {@link ListedRecord#number}, which is based on their time, and then by their scope. The parameters {@code number}
     * and {@code scope} together specify a position in that order, and the page contains only records that are older
     * than that position.
     *
     * <p>The cost depends on the limit and on the number of scopes, but not on the size of the log.
     *
     * @param after only records whose number is higher than this value are returned
     */
    public List<ListedRecord> listedBefore(
            long after, long number, String scope, Collection<String> scopes, Set<Category> categories, int limit)
            throws IOException {
        List<ListedRecord> found = read(connection -> Queries.rows(
                connection, SELECT_LISTED, ListedRecord::of, scopes, categories, after, number, number, scope, limit));
        found.sort(ListedRecord.NEWEST_FIRST);
        return found;
    }

    /**
     * Returns the {@link ListedRecord#number} of the oldest record that the Events page lists for the given scopes, or
     * 0 if there is none. Only numbers above {@code after} are considered.
     */
    public long oldestListed(long after, Collection<String> scopes) throws IOException {
        return read(
                connection -> Queries.number(connection, SELECT_OLDEST, scopes, EnumSet.allOf(Category.class), after));
    }

    /** Returns the records that the SQL clauses select, until their total length reaches the size of a batch. */
    private List<Row> batch(String clauses, Object... parameters) throws IOException {
        String sql = "SELECT id, seq, text FROM audit_record " + clauses;
        AtomicLong bytes = new AtomicLong();
        Predicate<Row> isLast = row -> bytes.addAndGet(row.text().length()) >= MAX_BATCH_BYTES;
        return read(connection -> Queries.rowsUntil(connection, sql, Row::of, isLast, parameters));
    }

    private interface Query<T> {
        T run(Connection connection) throws SQLException;
    }

    private <T> T read(Query<T> query) throws IOException {
        closing.readLock().lock();
        try {
            if (isClosed) {
                throw new IOException(database + " is closed, because the gateway is shutting down");
            }
            Connection pooled = idle.poll();
            Connection connection = pooled == null ? AuditDatabase.connectReadOnly(database) : pooled;
            try {
                return query.run(connection);
            } finally {
                if (isClosed || !idle.offer(connection)) {
                    connection.close();
                }
            }
        } catch (SQLException e) {
            throw new IOException("the audit log in " + database + " cannot be read (" + e.getMessage() + ")", e);
        } finally {
            closing.readLock().unlock();
        }
    }

    /** Makes later queries fail, and waits for the running ones, but no longer than {@link #CLOSE_TIMEOUT}. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        if (Uninterruptibles.tryLockUninterruptibly(closing.writeLock(), CLOSE_TIMEOUT)) {
            closing.writeLock().unlock();
        }
        try {
            for (Connection connection = idle.poll(); connection != null; connection = idle.poll()) {
                connection.close();
            }
        } catch (SQLException e) {
            throw new IOException("a connection to " + database + " cannot be closed", e);
        }
    }
}
