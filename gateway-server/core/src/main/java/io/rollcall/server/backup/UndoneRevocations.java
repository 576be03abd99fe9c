package io.rollcall.server.backup;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Maps;
import io.rollcall.records.ConsoleStore.Kind;
import io.rollcall.server.store.ConsoleRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the revocations that a restore undoes, by comparing the backup's console records with the existing ones. */
final class UndoneRevocations {
    private static final ObjectMapper JSON = new ObjectMapper();

    private UndoneRevocations() {}

    /** Returns a warning for the operator. It can have several lines. */
    static String warning(Optional<List<ConsoleRecord>> existing, List<ConsoleRecord> backup) throws IOException {
        if (existing.isEmpty()) {
            return "Warning: a restore undoes the revocations that were made after the backup: certificate blocks,"
                    + " changed passwords and roles, and deleted accounts and API tokens. The audit log lists them.";
        }
        List<String> undone = list(existing.get(), backup);
        String found = undone.isEmpty()
                ? "The restore undoes no revocation in the store's current data."
                : "Warning: the restore undoes these changes in the store's current data. Repeat them in the"
                        + " console:\n  " + String.join("\n  ", undone);
        return found + "\nIf the store was recreated or restored after the backup was made, use the audit log instead"
                + " to find the revocations.";
    }

    private static List<String> list(List<ConsoleRecord> existing, List<ConsoleRecord> backup) throws IOException {
        List<String> undone = new ArrayList<>();
        Maps.difference(byKey(existing, Kind.CERTIFICATE_BLOCK), byKey(backup, Kind.CERTIFICATE_BLOCK))
                .entriesOnlyOnLeft()
                .keySet()
                .forEach(key -> undone.add("certificate " + key + " was blocked"));
        Map<String, String> accounts = byKey(existing, Kind.ACCOUNT);
        byKey(backup, Kind.ACCOUNT).forEach((name, json) -> {
            if (!accounts.containsKey(name)) {
                undone.add("account " + name + " was deleted");
            } else if (!json.equals(accounts.get(name))) {
                undone.add("account " + name + " got another password, role or namespaces");
            }
        });
        for (String token : Maps.difference(byKey(existing, Kind.API_TOKEN), byKey(backup, Kind.API_TOKEN))
                .entriesOnlyOnRight()
                .values()) {
            undone.add("API token " + JSON.readTree(token).path("name").asText() + " was revoked");
        }
        return undone;
    }

    private static Map<String, String> byKey(List<ConsoleRecord> records, Kind kind) {
        Map<String, String> byKey = new TreeMap<>();
        records.stream()
                .filter(record -> record.hasKind(kind))
                .forEach(record -> byKey.put(record.key(), record.json()));
        return byKey;
    }
}
