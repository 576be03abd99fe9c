package io.rollcall.server.store.audit;

import io.rollcall.server.store.audit.AuditEvent.Category;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.sqlite.Queries;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Writes to the audit tables on one connection. All methods must be called in a transaction.
 *
 * <p>The table {@code audit_chain} has one row for each {@link Chain}. The table {@code audit_record} has one row for
 * each record, with these columns:
 *
 * <ul>
 *   <li>{@code id} gives the order of all records.
 *   <li>{@code chain} and {@code seq} give the record's hash chain, and its number in that chain.
 *   <li>{@code scope}, {@code category} and {@code number} determine where the console's Events page lists the record.
 *       A record without a category is not listed.
 *   <li>{@code text} is the {@link AuditRecord}. It is the only column that the hashes protect against tampering.
 * </ul>
 *
 * <p>A name can be reused after its namespace has been deleted, so one scope can hold the records of several
 * namespaces. The table {@code audit_scope} has the ID of the latest one, and the {@code number} after which its
 * records begin. That boundary depends neither on a clock nor on this gateway having learned of the deletion (I1).
 *
 * <p>An instance caches the state of the chains. After a failed transaction, the instance is discarded together with
 * its connection. Not thread-safe.
 */
final class AuditTables {
    private final Connection connection;
    private final PreparedStatement insertRecord;
    private final PreparedStatement putChain;
    private final Map<String, Chain> chains;

    /**
     * The latest result of {@link #number} for each scope (a namespace or the gateway). An entry is loaded from the
     * database when the scope is first used.
     */
    private final Map<String, Long> lastNumbers = new HashMap<>();

    /** The {@code namespace_id} that this instance last wrote to {@code audit_scope}, by scope. */
    private final Map<String, String> namespaceIds = new HashMap<>();

    private long lastId;

    AuditTables(Connection connection) throws SQLException {
        this.connection = connection;
        insertRecord = connection.prepareStatement("INSERT INTO audit_record"
                + " (id, chain, seq, scope, category, number, text) VALUES (?, ?, ?, ?, ?, ?, ?)");
        putChain = connection.prepareStatement(
                "INSERT OR REPLACE INTO audit_chain (name, seq, hash, deleted_seq, bytes) VALUES (?, ?, ?, ?, ?)");
        chains = Chain.readAll(connection);
        lastId = Queries.number(connection, "SELECT max(id) FROM audit_record");
    }

    /**
     * The position of an audit record. {@code id} is its ID in the whole log, and {@code head} holds its number within
     * its hash chain, and its hash.
     */
    record Position(long id, ChainHead head) {}

    boolean uses(Connection other) {
        return Objects.equals(connection, other);
    }

    long lastId() {
        return lastId;
    }

    /** Appends each event to its chain, and returns the positions of the new records. */
    List<Position> append(List<AuditEvent> events) throws SQLException, IOException {
        List<Position> positions = new ArrayList<>(events.size());
        Map<String, Chain> changed = new HashMap<>();
        for (AuditEvent event : events) {
            Chain chain = insert(event.kind() == Kind.CHECKPOINT ? event.with("heads", heads()) : event);
            changed.put(chain.name(), chain);
            positions.add(new Position(lastId, chain.head()));
        }
        for (Chain chain : changed.values()) {
            Queries.update(
                    putChain, chain.name(), chain.head().seq(), chain.head().hash(), chain.deletedSeq(), chain.bytes());
        }
        return positions;
    }

    private Chain insert(AuditEvent event) throws SQLException, IOException {
        Chain before = chains.computeIfAbsent(event.chain(), Chain::empty);
        String text = AuditRecord.format(before.name(), before.head(), event.fields());
        Chain after = before.afterAppending(text);
        chains.put(after.name(), after);
        String category = event.category().map(Category::name).orElse(null);
        long number = number(event);
        markNewNamespace(event, number);
        Queries.update(insertRecord, ++lastId, after.name(), after.head().seq(), event.scope(), category, number, text);
        return after;
    }

    private Map<String, String> heads() {
        Map<String, String> heads = new TreeMap<>();
        chains.forEach((name, chain) -> heads.put(name, chain.head().toString()));
        heads.remove(Chain.CHECKPOINTS);
        return heads;
    }

    /**
     * Returns the number by which the Events page orders an event. It is the event's time in microseconds, raised if
     * necessary to exceed the previous number in the same scope (a namespace or the gateway). Unlike a global counter,
     * the number reveals nothing about the activity of other tenants (I1).
     */
    private long number(AuditEvent event) throws SQLException {
        Long last = lastNumbers.get(event.scope());
        if (last == null) {
            last = Queries.number(
                    connection,
                    "SELECT max(number) FROM audit_record WHERE scope = ? AND category IN " + Queries.LIST,
                    event.scope(),
                    EnumSet.allOf(Category.class));
        }
        long number = Math.max(last + 1, event.time().toEpochMilli() * 1_000);
        lastNumbers.put(event.scope(), number);
        return number;
    }

    /** If the event is the first of another namespace under its name, records that the namespace begins here. */
    private void markNewNamespace(AuditEvent event, long number) throws SQLException {
        String id = event.namespaceId();
        if (!id.isEmpty() && !id.equals(namespaceIds.put(event.scope(), id))) {
            Queries.execute(
                    connection,
                    "INSERT INTO audit_scope (name, namespace_id, after_number) VALUES (?1, ?2, 0) ON CONFLICT (name)"
                            + " DO UPDATE SET namespace_id = ?2, after_number = ?3 WHERE namespace_id != ?2",
                    event.scope(),
                    id,
                    number - 1);
        }
    }

    /**
     * Removes the chains of deleted namespaces that have no events left, and the scopes without records. The caller
     * must append {@code checkpoint} in the same transaction, because it accounts for the removed chains.
     */
    void removeEmptied(Predicate<String> isDeleted, AuditEvent checkpoint) throws SQLException {
        Map<String, String> removed = new TreeMap<>();
        for (Chain chain : List.copyOf(chains.values())) {
            if (chain.isEmptied() && isDeleted.test(chain.name())) {
                Queries.execute(connection, "DELETE FROM audit_record WHERE chain = ?", chain.name());
                Queries.execute(connection, "DELETE FROM audit_chain WHERE name = ?", chain.name());
                chains.remove(chain.name());
                removed.put(chain.name(), chain.head().toString());
            }
        }
        if (!removed.isEmpty()) {
            checkpoint.with("removed", removed);
        }
        Queries.execute(
                connection,
                "DELETE FROM audit_scope WHERE NOT EXISTS"
                        + " (SELECT 1 FROM audit_record WHERE scope = name AND category IS NOT NULL)");
        namespaceIds.clear();
        lastNumbers.keySet().retainAll(chains.keySet());
    }

    /**
     * Deletes a hash chain's records up to {@code lastSeq}. The caller must append a {@code records-deleted} record in
     * the same transaction.
     */
    void delete(String chain, long lastSeq, long bytes) throws SQLException {
        Queries.execute(connection, "DELETE FROM audit_record WHERE chain = ? AND seq <= ?", chain, lastSeq);
        chains.put(chain, chains.computeIfAbsent(chain, Chain::empty).afterDeleting(lastSeq, bytes));
    }

    /** Removes records from the Events page. They remain in the log. */
    void unlist(long firstId, long lastUnlistedId) throws SQLException {
        Queries.execute(
                connection,
                "UPDATE audit_record SET category = NULL WHERE id BETWEEN ? AND ?",
                firstId,
                lastUnlistedId);
    }
}
