package io.rollcall.server.store.backup;

import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.records.RecordStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of a backup.
 *
 * @param time the time at which the backup was made
 */
record BackupContent(Instant time, StoreContent store) {
    /** Returns a list for the operator, such as "2 namespaces, 40 nodes, 1 account". */
    String summary() {
        List<String> parts = new ArrayList<>();
        parts.add(count(
                store.namespaces().values().stream()
                        .filter(namespace -> !namespace.state().isEmpty())
                        .count(),
                "namespace"));
        parts.add(count(
                store.namespaces().values().stream()
                        .mapToLong(namespace -> namespace.state().nodes().size())
                        .sum(),
                "node"));
        List<RawRecord> records = store.records();
        parts.add(count(records, RecordStore.Kind.ACCOUNT, "account"));
        parts.add(count(records, RecordStore.Kind.API_TOKEN, "API token"));
        parts.add(count(records, RecordStore.Kind.CERTIFICATE_BLOCK, "certificate block"));

        if (hasManagedNamespaces()) {
            parts.add(
                    count(records.stream().filter(RawRecord::isManagedNamespace).count(), "managed namespace"));
            parts.add(count(records, RecordStore.Kind.ENROLLED_IDENTITY, "enrolled key"));
            parts.add(count(records, RecordStore.Kind.JOIN_TOKEN, "join token"));
        }
        return String.join(", ", parts);
    }

    boolean hasManagedNamespaces() {
        return store.records().stream().anyMatch(RawRecord::isManagedNamespace);
    }

    private static String count(List<RawRecord> records, RecordStore.Kind kind, String noun) {
        return count(records.stream().filter(record -> record.hasKind(kind)).count(), noun);
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "BackupContent[" + summary() + "]";
    }
}
