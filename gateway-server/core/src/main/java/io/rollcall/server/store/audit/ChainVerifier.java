package io.rollcall.server.store.audit;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.text.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Verifies the hash chains of an audit log, whose records it receives in order. Each record must continue its chain,
 * and each checkpoint must list the head (the number and hash of the last record) that each chain has at that point.
 *
 * <p>Records may be missing only if a {@code records-deleted} record of their chain covers them. That record comes
 * after the gap, so gaps are checked only once all records have been read. A gap may also appear in the middle of a
 * chain, if a running gateway deletes records while they are being read.
 *
 * <p>A checkpoint can also remove the whole chain of a deleted namespace. It accounts for that chain for as long as an
 * earlier checkpoint lists the chain, because checkpoints are deleted oldest first. A later namespace of the same name
 * starts a new chain.
 *
 * <p>The hash chains by themselves cannot reveal that the latest records were removed, or that all records after some
 * point were rewritten with recomputed hashes. To detect these attacks, save a checkpoint's own number and hash outside
 * the log, and pass them to the constructor.
 *
 * <p>Each instance is used only once, by a single thread.
 */
final class ChainVerifier {
    private final @Nullable ChainHead savedHead;
    private final boolean isTail;
    private final Map<String, ChainState> chains = new TreeMap<>();
    private final List<String> removals = new ArrayList<>();
    private @Nullable String fault;
    private ChainHead lastCheckpoint = ChainHead.NONE;
    private String lastRecord = "the start of the log";
    private boolean isSavedHeadSeen;
    private long records;

    /** @param savedHead a checkpoint that the log must contain, or null to skip this check */
    ChainVerifier(@Nullable ChainHead savedHead) {
        this(savedHead, false);
    }

    private ChainVerifier(@Nullable ChainHead savedHead, boolean isTail) {
        this.savedHead = savedHead;
        this.isTail = isTail;
    }

    /**
     * Returns a verifier for only the newest part of an audit log. Each hash chain may begin at any record, and the
     * verifier does not report the chain's earlier records as missing.
     */
    static ChainVerifier ofTail() {
        return new ChainVerifier(null, true);
    }

    private static final class ChainState {
        private ChainHead head = ChainHead.NONE;

        /**
         * The first record after the hash chain's latest gap of missing records, or the chain's first record if it has
         * no gap. The field {@code records} counts the chain's records from this one on.
         */
        private @Nullable AuditRecord first;

        private long records;

        /**
         * A warning that describes the latest {@code chain-broken} record in this hash chain, or null if there is none.
         */
        private @Nullable String warning;

        /**
         * The chain's latest gap. {@code missingFrom} is the number of the first missing record, and {@code missingTo}
         * is the number and hash of the last one.
         */
        private long missingFrom;

        private ChainHead missingTo = ChainHead.NONE;

        /** The last record that was deleted according to the chain's {@code records-deleted} records. */
        private ChainHead deletedTo = ChainHead.NONE;

        private long lastDeletionSeq;
    }

    /** Verifies the next record. {@link #fault} returns the result. */
    void accept(String text) {
        AuditRecord record = AuditRecord.parse(text).orElse(null);
        if (record == null) {
            fail("the entry after " + lastRecord + " is not a valid audit record");
        } else if (!record.isHashValid()) {
            fail(record + " was edited: its hash does not match its content");
        } else if (fault == null) {
            try {
                accept(record);
            } catch (IOException _) {
                fail(record + " is not valid JSON");
            }
        }
    }

    private void accept(AuditRecord record) throws IOException {
        ChainState chain = advance(record.chain(), record.previousHead(), record);
        chain.head = record.head();
        chain.first = chain.first == null ? record : chain.first;
        chain.records++;
        records++;
        lastRecord = record.toString();
        if (record.hasKind(Kind.RECORDS_DELETED)) {
            acceptDeletion(record, chain);
        } else if (record.hasKind(Kind.CHAIN_BROKEN)) {
            chain.warning = "Warning: " + record + " reports earlier damage: "
                    + Printable.line(record.json().path("message").asString(""));
        } else if (record.hasKind(Kind.CHECKPOINT) && record.chain().equals(Chain.CHECKPOINTS)) {
            record.removedHeads().forEach((name, head) -> acceptRemoval(name, head, record));
            record.checkpointHeads().forEach((name, head) -> advance(name, head, record));
            lastCheckpoint = record.head();
        }
        if (savedHead != null && record.chain().equals(Chain.CHECKPOINTS) && record.seq() == savedHead.seq()) {
            isSavedHeadSeen = true;
            if (!record.head().equals(savedHead)) {
                fail("the log was rewritten: checkpoint " + record.seq() + " does not have the hash given in --head");
            }
        }
    }

    /**
     * Checks that the last record read from a hash chain has the number and hash in {@code expected}. That value comes
     * from {@code witness}, which is the chain's next record or a checkpoint. If {@code expected} has a higher number,
     * the records in between are missing, and are noted as a gap.
     */
    private ChainState advance(String name, ChainHead expected, AuditRecord witness) {
        boolean isStartOfTail = isTail && !chains.containsKey(name);
        ChainState chain = chains.computeIfAbsent(name, _ -> new ChainState());
        if (expected.seq() < chain.head.seq()) {
            fail(witness + " is out of order: it comes after record " + chain.head.seq() + " of chain " + name);
        } else if (expected.seq() == chain.head.seq() && !expected.equals(chain.head)) {
            fail("record " + expected.seq() + " of chain " + name + " does not have the hash that " + witness
                    + " states");
        } else if (expected.seq() > chain.head.seq() && !isStartOfTail) {
            if (chain.missingTo.seq() < chain.head.seq() || chain.missingFrom == 0) {
                chain.missingFrom = chain.head.seq() + 1;
            }
            chain.missingTo = expected;
            // Restart the count, so that the verification summary describes only the records after the gap. An attacker
            // could remove records from the middle of the chain, and forge a records-deleted record for them. If the
            // summary still began at the chain's oldest record, the chain would appear to be complete.
            chain.first = null;
            chain.records = 0;
        }
        chain.head = expected;
        return chain;
    }

    private void acceptRemoval(String name, ChainHead last, AuditRecord checkpoint) {
        if (NamespaceName.parse(name).isEmpty()) {
            fail(checkpoint + " removes the chain " + Printable.line(name) + ", which belongs to no namespace");
        }
        String warning = advance(name, last, checkpoint).warning;
        chains.remove(name);
        removals.add("Chain " + name + " of a deleted namespace was removed after its record " + last.seq() + " ("
                + checkpoint.time() + "), as recorded in the log");
        if (warning != null) {
            removals.add(warning);
        }
    }

    private void acceptDeletion(AuditRecord record, ChainState chain) throws IOException {
        JsonNode fields = record.json();
        long first = fields.path("first_seq").asLong(0);
        long last = fields.path("last_seq").asLong(0);
        // A chain's records are deleted oldest first, so each deleted range must begin right after the previous one.
        // Skip this check if the chain has a gap since the last deletion that this verifier has seen. The gap may have
        // held the records of further deletions, so it is unknown where the previous range ended.
        boolean skipsRecords = chain.missingTo.seq() < chain.lastDeletionSeq && first != chain.deletedTo.seq() + 1;
        if (skipsRecords || last >= record.seq()) {
            fail(record + " states a deletion that does not continue the chain's earlier deletions");
        }
        chain.lastDeletionSeq = record.seq();
        chain.deletedTo = new ChainHead(last, fields.path("last_hash").asString(""));
    }

    private void fail(String problem) {
        fault = fault == null ? problem : fault;
    }

    /** Returns the first fault, or empty if the log is intact. Must be called after the last record. */
    Optional<String> fault() {
        chains.forEach((name, chain) -> {
            if (chain.missingTo.seq() > chain.deletedTo.seq()) {
                long from = Math.max(chain.missingFrom, chain.deletedTo.seq() + 1);
                fail("chain " + name + " lacks the records " + from + " to " + chain.missingTo.seq()
                        + ", and their deletion was not recorded");
            } else if (chain.missingTo.seq() == chain.deletedTo.seq() && !chain.missingTo.equals(chain.deletedTo)) {
                fail("chain " + name + " does not continue from the hash of its last deleted record");
            }
        });
        if (savedHead != null && !isSavedHeadSeen) {
            fail(
                    savedHead.seq() > lastCheckpoint.seq()
                            ? "the log may have been truncated: its last checkpoint is " + lastCheckpoint.seq()
                                    + ", but --head refers to checkpoint " + savedHead.seq()
                            : "checkpoint " + savedHead.seq()
                                    + " is no longer retained, so it cannot be compared with --head");
        }
        if (records == 0 && !isTail) {
            fail("the log has no records");
        }
        return Optional.ofNullable(fault);
    }

    /** Returns the head of the last checkpoint. */
    ChainHead head() {
        return lastCheckpoint;
    }

    long records() {
        return records;
    }

    /**
     * Returns one sentence for each hash chain. The sentence names the first record after the chain's latest gap, or
     * the chain's first record if there is no gap. If the chain contains a {@code chain-broken} record, a warning
     * follows the sentence. That record may be the only remaining evidence of the damage, because the damaged records
     * may since have been deleted.
     */
    List<String> summaries() {
        List<String> summaries = new ArrayList<>(removals);
        chains.forEach((name, chain) -> {
            if (chain.first != null) {
                String deleted = chain.deletedTo.seq() == 0
                        ? ""
                        : "; retention deleted its records up to " + chain.deletedTo.seq() + ", as recorded in the log";
                summaries.add(String.format(
                        Locale.ROOT,
                        "Chain %s starts at record %d (%s) and has %,d %s%s",
                        name,
                        chain.first.seq(),
                        chain.first.time(),
                        chain.records,
                        chain.records == 1 ? "record" : "records",
                        deleted));
            }
            if (chain.warning != null) {
                summaries.add(chain.warning);
            }
        });
        return summaries;
    }
}
