package io.rollcall.server.store.records;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores everything except for the registry and the audit log: namespaces, enrolled keys, accounts, tokens,
 * sessions and certificate blocks.
 * The gateway implements this interface on top of its storage engine.
 *
 * <p>Each record has a kind, a key and a JSON value:
 *
 * <pre>
 *   ACCOUNT             anna                 ─▶ {"access": …, "password": "$argon2id$…"}
 *   API_TOKEN           SHA-256 of the token ─▶ {"name": "backup-job", "access": …, "end": …}
 *   API_TOKEN_NAME      backup-job           ─▶ the key of the gateway token that has this name
 *                       team/ID or user/HASH ─▶ the keys of all tokens of this owner
 *   API_TOKEN_USE       SHA-256 of the token ─▶ {"at": the time of its last use}
 *   IMPORTED_TOKEN      SHA-256 of the token ─▶ when the token was imported; kept after its removal
 *   SESSION             SHA-256 of the id    ─▶ {"user": "anna", …}
 *   CERTIFICATE_BLOCK   alpha/node/3/1f2e3d  ─▶ {"by": "anna", "reason": "stolen", …}
 *   TRUST_CHUNK         alpha/SHA-256        ─▶ {"content": part of a large CRL, …}
 *   COOKIE_KEY          oidc                 ─▶ {"secret": …}
 *   NAMESPACE           alpha                ─▶ {"id": "k3…", "settings": …, "issued": …}
 *   NAMESPACE_PREFIX    ml                   ─▶ {"namespaces": ["ml-ci", "ml-db"]}
 *   TEAM                ml                   ─▶ {"id": "p7…", "max_namespaces": 10, …}
 *   JOIN_TOKEN          alpha/k3…/TOKEN-ID   ─▶ {"secret_hash": …, "uses": 1, …}
 *   ENROLLED_IDENTITY   alpha/k3…/node/3     ─▶ {"key": FINGERPRINT, …}
 *   ENROLLED_KEY        alpha/k3…/FINGERPRINT ─▶ {"identity": …, "join_token": TOKEN-ID}
 *   NAMESPACE_DELETION  alpha                ─▶ {"by": "anna", "completion": …}
 *   REVISION_FLOOR      latest               ─▶ {"revision": above the last revision of every forgotten name}
 *   MUTE                alpha                ─▶ {"by": "anna", "reason": "upgrade", "until": …}
 *   METRICS_TOKEN       generated            ─▶ the token for /metrics
 *   GATEWAY_CA          accepted             ─▶ the id of the CA of the server certificate
 *   UPTIME              latest               ─▶ {"at": the time at which a gateway was last running}
 *   RESTORE             latest               ─▶ {"time": …, "user": "rollcall", …}
 *   INCIDENTS           alpha                ─▶ {"incidents": [{"down": true, "start": …}, …], …}
 *   RUNS                alpha                ─▶ {"runs": [{"epoch": 3, "name": "seed-3", …}, …], …}
 *   OBSERVED_TIME       MILLISECONDS         ─▶ {"from": …, "until": when a gateway last recorded incidents}
 * </pre>
 *
 * <p>Records are JSON that the storage engines treat as opaque, so a new kind of record needs no engine change.
 * Thread-safe.
 *
 * <p>Every write is conditional, so a request cannot overwrite a change that it has not seen. A record's value serves
 * as its version. Each value contains a random part or a timestamp, so a record that was removed and created again
 * differs from the earlier record.
 *
 * <p>Several gateways may share a store. Each gateway caches the records in memory ({@link StoredRecords}) and receives
 * the other gateways' changes through a {@link Listener}, so all gateways have the same accounts, blocks and quotas.
 */
public interface RecordStore {

    /** The kinds of records. The constant names are stored and must not change. */
    enum Kind {
        ACCOUNT(Scope.GATEWAY),
        API_TOKEN(Scope.GATEWAY),
        API_TOKEN_NAME(Scope.GATEWAY),
        API_TOKEN_USE(Scope.GATEWAY),
        IMPORTED_TOKEN(Scope.GATEWAY),
        SESSION(Scope.GATEWAY),
        CERTIFICATE_BLOCK(Scope.NAMESPACE),
        TRUST_CHUNK(Scope.NAMESPACE),
        COOKIE_KEY(Scope.GATEWAY),
        NAMESPACE(Scope.NAMESPACE),
        NAMESPACE_PREFIX(Scope.GATEWAY),
        TEAM(Scope.GATEWAY),
        JOIN_TOKEN(Scope.NAMESPACE),
        ENROLLED_IDENTITY(Scope.NAMESPACE),
        ENROLLED_KEY(Scope.NAMESPACE),
        NAMESPACE_DELETION(Scope.NAMESPACE),
        REVISION_FLOOR(Scope.GATEWAY),
        MUTE(Scope.NAMESPACE),
        METRICS_TOKEN(Scope.GATEWAY),
        UPTIME(Scope.GATEWAY),
        GATEWAY_CA(Scope.GATEWAY),
        RESTORE(Scope.GATEWAY),
        INCIDENTS(Scope.NAMESPACE),
        RUNS(Scope.NAMESPACE),
        OBSERVED_TIME(Scope.GATEWAY);

        private enum Scope {
            GATEWAY,
            NAMESPACE
        }

        private final Scope scope;

        Kind(Scope scope) {
            this.scope = scope;
        }

        /** Returns whether each record belongs to one namespace, whose name is the first segment of the key. */
        public boolean belongsToNamespace() {
            return scope == Scope.NAMESPACE;
        }

        /**
         * Returns whether records of this kind only describe the past. No access decision depends on them, so a gateway
         * that has not yet received one may keep serving (R2).
         */
        public boolean isHistory() {
            return this == INCIDENTS || this == RUNS || this == OBSERVED_TIME;
        }
    }

    /**
     * A compare-and-set operation on one record.
     *
     * @param expected the value that the record must have, or null if the record must not exist
     * @param replacement the record's new value, or null to remove the record
     */
    record Change(
            Kind kind,
            String key,
            @Nullable String expected,
            @Nullable String replacement) {
        /** Returns an operation that only requires the record to have the expected value. */
        public static Change check(Kind kind, String key, @Nullable String expected) {
            return new Change(kind, key, expected, expected);
        }

        public boolean isWrite() {
            return !Objects.equals(expected, replacement);
        }

        /** Omits the values, which may contain password hashes. */
        @Override
        public String toString() {
            return "Change[" + kind + ", " + key + "]";
        }
    }

    /** Receives changes to the records of a single kind. Calls are never concurrent. */
    @FunctionalInterface
    interface Listener {
        /**
         * Called when a record has changed. This method may call {@link #get}, and may block until a concurrent
         * {@link #commit} completes. To avoid a deadlock, the storage engine must not call this method on a thread that
         * {@code get} or {@code commit} waits for. This method never throws.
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

    /** Returns a record's latest value, including all gateways' changes, or null if the record does not exist. */
    @Nullable
    String get(Kind kind, String key) throws IOException;

    /**
     * Applies all changes atomically and durably if every record has its expected value. At most one change may write
     * to each record.
     *
     * @return false if a record does not have its expected value, in which case nothing has changed
     * @throws IOException if the changes could not be stored. If a shared store stopped responding, the changes may
     *     have been applied anyway, and the listeners then receive them.
     */
    boolean commit(List<Change> changes) throws IOException;

    /**
     * Tells the store that a record cannot be parsed. The caller may find such a record at startup or later, and may
     * report the same record repeatedly.
     *
     * @return true if the gateway can safely continue without the record, for example because the store has made the
     *     gateway stop serving the record's namespace
     */
    default boolean quarantine(Kind kind, String key, String json) {
        return false;
    }
}
