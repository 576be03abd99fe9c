package io.rollcall.server.app.check;

import io.rollcall.server.admin.account.Account;
import io.rollcall.server.admin.account.ApiToken;
import io.rollcall.server.admin.account.TokenUses;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.blocklist.CertificateBlock;
import io.rollcall.server.tenant.deletion.NamespaceDeletion;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrolledKey;
import io.rollcall.server.tenant.identity.Uptime;
import io.rollcall.server.tenant.incident.IncidentLog;
import io.rollcall.server.tenant.incident.Mute;
import io.rollcall.server.tenant.incident.ObservedTime;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.tenant.namespace.record.RevisionFloor;
import io.rollcall.server.tenant.run.RunLog;
import io.rollcall.server.tenant.team.PrefixIndex;
import io.rollcall.server.tenant.team.Team;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds damaged records in a backup. The store treats records as opaque, so only parsing them reveals the damage. */
public final class RecordTypes {
    private RecordTypes() {}

    /**
     * Returns the Java class into which a gateway parses records of this kind. Returns empty if they are plain text, or
     * are not included in backups.
     */
    public static Optional<Class<?>> of(Kind kind) {
        return switch (kind) {
            case ACCOUNT -> Optional.of(Account.class);
            case API_TOKEN -> Optional.of(ApiToken.class);
            case API_TOKEN_USE -> Optional.of(TokenUses.Use.class);
            case CERTIFICATE_BLOCK -> Optional.of(CertificateBlock.class);
            case TRUST_CHUNK -> Optional.of(Namespaces.Chunk.class);
            case NAMESPACE -> Optional.of(NamespaceRecord.class);
            case NAMESPACE_PREFIX -> Optional.of(PrefixIndex.Stored.class);
            case TEAM -> Optional.of(Team.class);
            case JOIN_TOKEN -> Optional.of(JoinTokenRecord.class);
            case ENROLLED_IDENTITY -> Optional.of(EnrolledIdentity.class);
            case ENROLLED_KEY -> Optional.of(EnrolledKey.class);
            case NAMESPACE_DELETION -> Optional.of(NamespaceDeletion.class);
            case REVISION_FLOOR -> Optional.of(RevisionFloor.Stored.class);
            case MUTE -> Optional.of(Mute.class);
            case INCIDENTS -> Optional.of(IncidentLog.class);
            case RUNS -> Optional.of(RunLog.class);
            case OBSERVED_TIME -> Optional.of(ObservedTime.Span.class);
            case UPTIME -> Optional.of(Uptime.Running.class);
            case RESTORE -> Optional.of(RestoreRecord.class);
            case METRICS_TOKEN -> Optional.of(String.class);
            case API_TOKEN_NAME, IMPORTED_TOKEN, GATEWAY_CA, SESSION, COOKIE_KEY -> Optional.empty();
        };
    }

    /**
     * Returns whether a gateway would refuse the record. A gateway ignores the kinds that it does not know, and
     * tolerates damage in records that only describe the past, such as incidents.
     */
    public static boolean isDamaged(RawRecord record) {
        return Stream.of(Kind.values())
                .filter(record::hasKind)
                .anyMatch(kind -> !kind.isHistory() && !isReadable(kind, record.json()));
    }

    private static boolean isReadable(Kind kind, String json) {
        Optional<Class<?>> type = of(kind);
        try {
            if (type.isPresent()) {
                StoredRecords.fromJson(kind, json, type.get());
            }
            return true;
        } catch (IOException damaged) {
            return false;
        }
    }
}
