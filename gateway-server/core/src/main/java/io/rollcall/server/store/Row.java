package io.rollcall.server.store;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.ChangeCause;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.registry.leader.LeaderRegister;
import io.rollcall.server.store.records.StoredJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;

/**
 * Encodes, decodes and checksums the body of a stored row. The body is a Java record serialized as JSON, with one field
 * per record component, for example:
 *
 * <pre>
 *   {"session":{"node":7,"incarnation":{"number":71,"implicit":false}},"details":{"host":"10.0.0.7",
 *   …},"status":"ACTIVE", …}
 * </pre>
 *
 * A null component is omitted, so a nullable component can be added in a new {@link StorageFormat}, and is null in the
 * rows of older ones. Any other missing or unknown field is treated as corruption.
 */
public final class Row<T> {
    public static final Row<NamespaceBody> NAMESPACE = new Row<>("namespace", NamespaceBody.class);
    public static final Row<Node> NODE = new Row<>("node", Node.class);
    public static final Row<SessionEnd[]> ENDED = new Row<>("ended", SessionEnd[].class);
    public static final Row<BranchBody> BRANCH = new Row<>("branch", BranchBody.class);
    public static final Row<LogEntryBody> LOG_ENTRY = new Row<>("log_entry", LogEntryBody.class);

    private final String table;
    private final ObjectWriter writer;
    private final ObjectReader reader;

    /** @param table the kind of row, which appears in error messages and is part of the checksum */
    public Row(String table, Class<T> type) {
        this(table, type, StoredJson.STRICT_ROWS.readerFor(type));
    }

    private Row(String table, Class<T> type, ObjectReader reader) {
        this.table = table;
        this.writer = StoredJson.ROWS.writerFor(type);
        this.reader = reader;
    }

    /**
     * Returns a lenient codec for rows that are shared by gateways of different versions. The format of such a row may
     * change only by adding fields. Unknown fields are ignored, and missing fields default to null, 0 or false.
     */
    public static <T> Row<T> acrossVersions(String table, Class<T> type) {
        return new Row<>(
                table,
                type,
                StoredJson.ROWS
                        .readerFor(type)
                        .without(
                                DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                                DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES));
    }

    /**
     * The body of a namespace row.
     *
     * @param nodes the number of node rows, used to detect a lost row
     * @param ended the number of rows that record ended sessions
     * @param branches the number of rows for history branches (comparable to PostgreSQL timelines)
     */
    public record NamespaceBody(
            long revision, int nodes, int ended, Bootstrap bootstrap, LeaderRegister leader, int branches) {
        /** Returns the body of a namespace's own row. */
        public static NamespaceBody of(NamespaceState state) {
            return new NamespaceBody(
                    state.revision(),
                    state.nodes().size(),
                    state.endedSessions().byNode().size(),
                    state.bootstrap(),
                    state.leader(),
                    state.branches().oldestFirst().size());
        }
    }

    /**
     * The body of a row that records a branch of the registry's history (comparable to a PostgreSQL timeline). The
     * row's key is the first revision of the branch.
     */
    public record BranchBody(long number) {}

    /**
     * The body of a row that stores a log entry. Components that do not apply to the entry's type of change are null.
     * So are the cause and the time in a row of an earlier release.
     */
    public record LogEntryBody(
            long epoch,
            @Nullable Node node,
            @Nullable NodeId removed,
            @Nullable SessionEnd ended,
            @Nullable LeaderRegister leader,
            @Nullable Bootstrap bootstrap,
            @Nullable ChangeCause cause,
            @Nullable Instant time) {

        /** Returns the stored form of a log entry. */
        public static LogEntryBody of(LogEntry entry) {
            long epoch = entry.epoch();
            SessionEnd ended = entry.change().ended().orElse(null);
            Instant time = entry.time();
            ChangeCause cause = time == null ? null : entry.cause();
            return switch (entry.change()) {
                case Change.NodeChanged it -> new LogEntryBody(epoch, it.node(), null, ended, null, null, cause, time);
                case Change.NodeRemoved it -> new LogEntryBody(epoch, null, it.node(), ended, null, null, cause, time);
                case Change.LeaderChanged it ->
                    new LogEntryBody(epoch, null, null, null, it.leader(), null, cause, time);
                case Change.BootstrapChanged it ->
                    new LogEntryBody(epoch, null, null, null, null, it.bootstrap(), cause, time);
            };
        }

        /**
         * Converts this row to the log entry with the given revision.
         *
         * @param current the namespace's current nodes. If this map contains a node that equals the entry's node, the
         *     entry reuses that instance to save memory.
         */
        public LogEntry at(long revision, NodeMap current) throws IOException {
            return new LogEntry(
                    change(revision, current), epoch, Objects.requireNonNullElse(cause, ChangeCause.UNKNOWN), time);
        }

        private Change change(long revision, NodeMap current) throws IOException {
            if (node != null) {
                Node now = current.get(node.id());
                Node shared = now != null && now.equals(node) ? now : node;
                return new Change.NodeChanged(shared, Optional.ofNullable(ended));
            }
            if (removed != null) {
                return new Change.NodeRemoved(revision, removed, Optional.ofNullable(ended));
            }
            if (leader != null) {
                return new Change.LeaderChanged(revision, leader);
            }
            if (bootstrap != null) {
                return new Change.BootstrapChanged(revision, bootstrap);
            }
            throw new IOException(
                    "the change log entry for revision " + revision + " is invalid: it describes no change");
        }
    }

    /** Returns the kind of row, which appears in error messages and is part of the checksum. */
    public String table() {
        return table;
    }

    /** Encodes a value as JSON. */
    public String write(T value) throws IOException {
        return writer.writeValueAsString(value);
    }

    /** Returns the CRC-32C of table, key and body, which detects corruption that SQLite's own checks miss. */
    public long checksum(String namespace, long key, String body) {
        return checksum(namespace, key, body.getBytes(StandardCharsets.UTF_8));
    }

    private long checksum(String namespace, long key, byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update((table + " " + namespace + " " + key + " ").getBytes(StandardCharsets.UTF_8));
        crc.update(body);
        return crc.getValue();
    }

    /**
     * @param body the JSON body, encoded in UTF-8
     * @throws IOException if the row is corrupt
     */
    public T read(String namespace, long key, byte[] body, long checksum) throws IOException {
        if (checksum != checksum(namespace, key, body)) {
            throw new IOException(name(namespace, key) + " has a checksum mismatch");
        }
        try {
            return reader.readValue(body);
        } catch (JacksonException e) {
            throw new IOException(name(namespace, key) + " cannot be read: " + e.getOriginalMessage(), e);
        }
    }

    private String name(String namespace, long key) {
        return "\"" + table + "\" row " + key + (namespace.isEmpty() ? "" : " of namespace " + namespace);
    }
}
