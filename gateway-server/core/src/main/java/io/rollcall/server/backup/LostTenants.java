package io.rollcall.server.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.records.NamespaceDeletion;
import io.rollcall.records.RecordStore.Kind;
import io.rollcall.records.StoredRecords;
import io.rollcall.server.store.RawRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Hides the audit events of the tenants that a restore removes (I1). The audit log outlives a restore, so a tenant that
 * returns, or the next user of a name, could otherwise read the events of a tenant that had the name after the backup.
 */
final class LostTenants {
    private LostTenants() {}

    /** Adds a {@link NamespaceDeletion#ofRestore} to the backup's records for each name whose tenant has changed. */
    static List<RawRecord> hide(List<RawRecord> existing, List<RawRecord> backup, Instant now) {
        Set<String> names = new TreeSet<>(changed(existing, backup, Kind.NAMESPACE_DELETION, ""));
        names.addAll(changed(existing, backup, Kind.MANAGED_NAMESPACE, "/id"));
        // An unfinished deletion must resume. It hides all earlier events when it ends.
        UndoneRevocations.parse(backup, Kind.NAMESPACE_DELETION).forEach((name, deletion) -> {
            if (!deletion.hasNonNull("completion")) {
                names.remove(name);
            }
        });
        List<RawRecord> records = new ArrayList<>(backup);
        records.removeIf(record -> record.hasKind(Kind.NAMESPACE_DELETION) && names.contains(record.key()));
        names.forEach(name -> records.add(new RawRecord(
                Kind.NAMESPACE_DELETION.name(), name, StoredRecords.toJson(NamespaceDeletion.ofRestore(name, now)))));
        return records;
    }

    /** Returns the keys of the existing records that the backup lacks, or that differ from it at a JSON pointer. */
    private static List<String> changed(List<RawRecord> existing, List<RawRecord> backup, Kind kind, String pointer) {
        Map<String, JsonNode> restored = UndoneRevocations.parse(backup, kind);
        return UndoneRevocations.parse(existing, kind).entrySet().stream()
                .filter(record -> !restored.containsKey(record.getKey())
                        || UndoneRevocations.differs(record.getValue(), restored.get(record.getKey()), pointer))
                .map(Map.Entry::getKey)
                .toList();
    }
}
