package io.rollcall.server.store.audit;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state of one of the audit log's hash chains, as stored in the table {@code audit_chain}. A hash chain is a
 * sequence of records in which each record contains the hash of the previous one.
 *
 * <p>Each namespace has its own chain, named after the namespace, so that its oldest records can be deleted without
 * affecting another tenant. The names of the other chains start with an underscore, which no namespace name contains.
 *
 * @param deletedSeq the number of the last record that retention has deleted, or 0 if there is none
 * @param bytes the total length of the chain's remaining records
 */
record Chain(String name, ChainHead head, long deletedSeq, long bytes) {
    /**
     * The name of the hash chain that records restores of the store, and the changes that administrators make to
     * accounts and API tokens. No tenant can add records to this chain.
     */
    static final String ACCOUNTS = "_accounts";

    /**
     * The name of the hash chain that holds the checkpoints. A checkpoint lists the number and hash of the last record
     * of every other chain.
     */
    static final String CHECKPOINTS = "_checkpoints";

    /**
     * The prefix of the name of a team's hash chain. The full name is this prefix followed by the team's ID. When a
     * user of the team performs an action that does not concern a particular namespace, the action is recorded in that
     * chain.
     */
    static final String TEAM_PREFIX = "_team-";

    /**
     * The name of the hash chain for records that belong to no namespace, and to none of the special chains above.
     * Users cause some of them: sign-ins, password changes, refusals that concern no namespace, and changes to the API
     * tokens of users without a team. These count toward the gateway's share of the log instead of a tenant's, and only
     * the users' rate limits keep them from displacing older records.
     */
    static final String GATEWAY = "_gateway";

    static Chain empty(String name) {
        return new Chain(name, ChainHead.NONE, 0, 0);
    }

    /** Reads all chains, by name. */
    static Map<String, Chain> readAll(Connection connection) throws SQLException {
        Map<String, Chain> chains = new TreeMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT name, seq, hash, deleted_seq, bytes FROM audit_chain")) {
            while (row.next()) {
                ChainHead head = new ChainHead(row.getLong(2), row.getString(3));
                chains.put(row.getString(1), new Chain(row.getString(1), head, row.getLong(4), row.getLong(5)));
            }
        }
        return chains;
    }

    static long totalBytes(Collection<Chain> chains) {
        return chains.stream().mapToLong(Chain::bytes).sum();
    }

    /**
     * Returns whether all events of this chain have been deleted, so that it holds only the record of the last
     * deletion.
     */
    boolean isEmptied() {
        return deletedSeq > 0 && head.seq() == deletedSeq + 1;
    }

    Chain afterAppending(String record) {
        ChainHead next = new ChainHead(head.seq() + 1, AuditRecord.hashOf(record));
        return new Chain(name, next, deletedSeq, bytes + record.length());
    }

    Chain afterDeleting(long lastSeq, long deletedBytes) {
        return new Chain(name, head, lastSeq, bytes - deletedBytes);
    }
}
