package io.rollcall.server.tenant.identity;

import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreFilter;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.authority.MasterKey;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adjusts the enrollment records of a backup while it is restored. Each instance serves one restore, on one thread.
 *
 * <p>This class checks that the master key decrypts the restored CAs. Unless the operator passes
 * {@code --keep-join-tokens}, it also revokes every join token that was still usable at the time of the backup. Such a
 * token may have been used up or revoked since then. If it became usable again, a revoked node could enroll with it
 * (E2).
 */
public final class EnrollmentRestore implements RestoreFilter {
    private final @Nullable GatewayConfig config;
    private final boolean keepsTokens;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final SortedSet<String> listed = new TreeSet<>();

    /** @param config the configuration whose master key must match the data, or null to skip that check */
    public EnrollmentRestore(@Nullable GatewayConfig config, boolean keepsTokens) {
        this.config = config;
        this.keepsTokens = keepsTokens;
    }

    @Override
    public List<RawRecord> apply(List<RawRecord> records, RestoreRecord restore) throws IOException {
        List<Authority> authorities = records.stream()
                .flatMap(record -> parse(record, Kind.NAMESPACE, NamespaceRecord.class).stream())
                .flatMap(namespace -> Stream.ofNullable(namespace.managed()))
                .map(ManagedNamespace::newest)
                .toList();
        if (!authorities.isEmpty()) {
            checkMasterKey(authorities);
        }
        return records.stream().map(record -> revokeIfUsable(record, restore)).toList();
    }

    @Override
    public Map<NamespaceName, Long> firstRevisions(List<RawRecord> records) {
        return records.stream()
                .flatMap(record -> parse(record, Kind.NAMESPACE, NamespaceRecord.class).stream())
                .filter(NamespaceRecord::isServed)
                .collect(Collectors.toMap(record -> new NamespaceName(record.name()), NamespaceRecord::firstRevision));
    }

    private void checkMasterKey(List<Authority> authorities) throws IOException {
        if (config == null) {
            warnings.add("The master key was not checked. The gateways need the master key that encrypted this data.");
            return;
        }
        String remedy = "; use the original configuration directory, and not a new one from 'init'. If its master key"
                + " is lost or was replaced, add --ignore-master-key, and afterward run"
                + " 'rollcall namespace rotate-ca NAME --immediately' for each managed namespace";
        Path file = config.get(Setting.MASTER_KEY_FILE)
                .orElseThrow(() -> new IOException("the managed namespaces need master-key-file" + remedy));
        MasterKey key = MasterKey.load(file);
        // It is enough that the key decrypts one namespace's CA. If the backup was made while the master key was being
        // replaced, some CAs are encrypted with the old key and some with the new one.
        if (authorities.stream().noneMatch(ca -> key.isNamedIn(ca.encryptedKeys()))) {
            throw new IOException("the master key in " + file + " does not decrypt the managed namespaces" + remedy);
        }
    }

    private RawRecord revokeIfUsable(RawRecord record, RestoreRecord restore) {
        JoinTokenRecord token =
                parse(record, Kind.JOIN_TOKEN, JoinTokenRecord.class).orElse(null);
        if (token == null) {
            return record;
        }
        boolean isUsable = token.state(restore.time()) == JoinTokenRecord.State.USABLE;
        // The report that is printed after the restore lists the affected join tokens. Include the tokens that an
        // earlier restore has revoked, because that restore may have been interrupted before it printed its own report.
        if (isUsable || (record.isRevokedByRestore() && !keepsTokens)) {
            String description = token.options().description();
            listed.add("  " + token.namespace().name() + " " + token.id() + " for "
                    + token.options().describe() + (description.isEmpty() ? "" : ": " + description));
        }
        if (!isUsable || keepsTokens) {
            return record;
        }
        Revocation revocation = new Revocation(restore.user(), restore.time(), RestoreRecord.REVOCATION_REASON);
        return new RawRecord(record.kind(), record.key(), StoredRecords.toJson(token.revoked(revocation)));
    }

    /**
     * Parses a record if it has the given kind. A damaged record causes only a warning, and does not stop the restore.
     * The gateways will refuse to serve that record's namespace, but will serve all others (D3).
     */
    private <T> Optional<T> parse(RawRecord record, Kind kind, Class<T> type) {
        try {
            return Optional.ofNullable(record.hasKind(kind) ? StoredRecords.fromJson(kind, record.json(), type) : null);
        } catch (IOException damaged) {
            warnings.add("The " + kind + " record " + record.key() + " is damaged, so its namespace is not served.");
            return Optional.empty();
        }
    }

    /** Returns the lines to print after the restore has succeeded. */
    public List<String> report() {
        List<String> lines = new ArrayList<>(warnings);
        if (!listed.isEmpty()) {
            lines.add(
                    keepsTokens
                            ? "These join tokens remain usable:"
                            : "These join tokens are now revoked. Create new ones for the nodes that still need them:");
            lines.addAll(listed);
        }
        return lines;
    }
}
