package io.rollcall.adminui;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores the console's records: accounts, API tokens, sessions, certificate blocks and quota overrides. The gateway
 * implements this interface on top of its storage engine.
 *
 * <p>Each record has a kind, a key and a JSON value:
 *
 * <pre>
 *   ACCOUNT             anna                 ─▶ {"access": …, "password": "$argon2id$…"}
 *   API_TOKEN           SHA-256 of the token ─▶ {"name": "backup-job", "access": …, "end": …}
 *   SESSION             SHA-256 of the id    ─▶ {"user": "anna", …}
 *   CERTIFICATE_BLOCK   alpha/node/3/1f2e3d  ─▶ {"by": "anna", "because": "stolen", …}
 *   QUOTA_CHANGE        alpha/quota-nodes    ─▶ {"value": "500", "by": "anna", …}
 * </pre>
 *
 * <p>Records are JSON that the storage engines treat as opaque, so a new kind of record needs no engine change.
 * Thread-safe.
 *
 * <p>Several gateways may share a store. Each gateway caches the records in memory ({@link StoredRecords}) and receives
 * the other gateways' changes through a {@link Listener}, so all gateways have the same accounts, blocks and quotas.
 */
public interface ConsoleStore {

    /** The kinds of records. The constant names are stored and must not change. */
    enum Kind {
        ACCOUNT,
        API_TOKEN,
        SESSION,
        CERTIFICATE_BLOCK,
        QUOTA_CHANGE
    }

    /** Receives changes to the records of a single kind. Calls are never concurrent. */
    @FunctionalInterface
    interface Listener {
        /**
         * Called when a record has changed. This method may block until a concurrent {@link #put} or {@link #remove}
         * completes. To avoid a deadlock, the storage engine must not call this method on a thread that {@code put} or
         * {@code remove} waits for. This method never throws.
         *
         * @param json the new record, or null if the record was removed
         */
        void changed(String key, @Nullable String json);
    }

    /**
     * Returns all records of the given kind, as a map from each record's key to its JSON value. Later changes are
     * reported to {@code listener}.
     *
     * <p>If several gateways share the store, the listener receives every change in order, including this gateway's own
     * changes. Each change must arrive within two seconds, because a blocked certificate must stop working on all
     * gateways within five seconds. After a lost connection to the store, the listener receives the missed changes,
     * possibly with duplicates.
     *
     * <p>If only one gateway uses the store, the listener is never called, because no other process changes the
     * records.
     *
     * @throws IOException if the records cannot be read; the listener is then never called
     */
    Map<String, String> all(Kind kind, Listener listener) throws IOException;

    /**
     * Adds or replaces a record. The record is durable once this method returns.
     *
     * @throws IOException if the record could not be stored; the previous record is then unchanged
     */
    void put(Kind kind, String key, String json) throws IOException;

    /**
     * Durably removes a record, if it exists.
     *
     * @throws IOException if the record could not be removed
     */
    void remove(Kind kind, String key) throws IOException;
}
