package io.rollcall.server.store.backup;

import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.records.RecordStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The content of a backup.
 *
 * @param time the time at which the backup was made
 */
record BackupContent(Instant time, StoreContent store) {
    /** Returns a list for the operator, such as "2 namespaces, 40 nodes, 1 account". */
    String summary() {
        List<String> parts = new ArrayList<>();
        Stream<String> defined = store.records().stream()
                .filter(record -> record.hasKind(RecordStore.Kind.NAMESPACE))
                .map(RawRecord::key);
        Stream<String> used = store.namespaces().entrySet().stream()
                .filter(namespace -> !namespace.getValue().state().isEmpty())
                .map(namespace -> namespace.getKey().value());
        parts.add(count(Stream.concat(defined, used).distinct().count(), "namespace"));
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
