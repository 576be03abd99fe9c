package io.rollcall.server.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.collect.Maps;
import io.rollcall.records.RecordStore.Kind;
import io.rollcall.server.store.RawRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Finds the revocations that a restore undoes, by comparing the backup's console records with the existing ones. */
final class UndoneRevocations {
    private static final ObjectMapper JSON = new ObjectMapper();

    private UndoneRevocations() {}

    /** Returns a warning for the operator. It can have several lines. */
    static String warning(Optional<List<RawRecord>> existing, List<RawRecord> backup) throws IOException {
        if (existing.isEmpty()) {
            return "Warning: a restore undoes the revocations that were made after the backup: certificate blocks,"
                    + " changed passwords and roles, revoked or replaced keys, used or revoked join tokens, and deleted"
                    + " accounts, API tokens and namespaces. The audit log lists them.";
        }
        List<String> undone = list(existing.get(), backup);
        String found = undone.isEmpty()
                ? "The restore undoes no revocation in the store's current data."
                : "Warning: the restore undoes these changes in the store's current data. Repeat them in the"
                        + " console:\n  " + String.join("\n  ", undone);
        return found + "\nIf the store was recreated or restored after the backup was made, use the audit log instead"
                + " to find the revocations.";
    }

    private static List<String> list(List<RawRecord> existing, List<RawRecord> backup) throws IOException {
        List<String> undone = new ArrayList<>();
        Maps.difference(byKey(existing, Kind.CERTIFICATE_BLOCK), byKey(backup, Kind.CERTIFICATE_BLOCK))
                .entriesOnlyOnLeft()
                .keySet()
                .forEach(key -> undone.add("certificate " + key + " was blocked"));
        Map<String, JsonNode> deletions = parse(backup, Kind.NAMESPACE_DELETION);
        parse(existing, Kind.NAMESPACE_DELETION).forEach((name, deletion) -> {
            boolean isOfRestore = "".equals(deletion.at("/completion/registry").textValue());
            if (!isOfRestore && !deletion.equals(deletions.get(name))) {
                undone.add("namespace " + name + " was deleted");
            }
        });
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
        undone.addAll(enrollmentChanges(existing, backup));
        return undone.stream().distinct().toList();
    }

    /** Lists the changes to managed namespaces without which a key or a join token would work again. */
    private static List<String> enrollmentChanges(List<RawRecord> existing, List<RawRecord> backup) {
        List<String> undone = new ArrayList<>();
        Map<String, JsonNode> namespaces = parse(existing, Kind.MANAGED_NAMESPACE);
        Map<String, JsonNode> identities = parse(existing, Kind.ENROLLED_IDENTITY);
        Map<String, JsonNode> tokens = parse(existing, Kind.JOIN_TOKEN);
        parse(backup, Kind.MANAGED_NAMESPACE).forEach((name, namespace) -> {
            JsonNode current = namespaces.getOrDefault(name, MissingNode.getInstance());
            if (differs(namespace, current, "/id")) {
                undone.add("namespace " + name + " was deleted");
            } else if (current.findValues("generation").stream()
                    .anyMatch(ca -> !namespace.findValues("generation").contains(ca))) {
                undone.add("the CA of " + name + " was rotated");
            }
        });
        Predicate<JsonNode> stillExists = record -> namespaces
                .getOrDefault(record.at("/namespace/name").asText(), MissingNode.getInstance())
                .path("id")
                .equals(record.at("/namespace/id"));
        Maps.filterValues(parse(backup, Kind.ENROLLED_IDENTITY), stillExists::test)
                .forEach((key, identity) -> {
                    JsonNode current = identities.getOrDefault(key, MissingNode.getInstance());
                    if (!identity.hasNonNull("revocation")
                            && (differs(identity, current, "/key") || current.hasNonNull("revocation"))) {
                        undone.add(withoutNamespaceId(key) + " was revoked or forgotten, or got another key");
                    }
                });
        Maps.filterValues(parse(backup, Kind.JOIN_TOKEN), stillExists::test).forEach((key, token) -> {
            JsonNode current = tokens.get(key); // A token is deleted only when it can no longer be used.
            if (current != null && (differs(token, current, "/uses") || differs(token, current, "/revocation"))) {
                undone.add("join token " + withoutNamespaceId(key) + " was used or revoked");
            }
        });
        return undone;
    }

    static boolean differs(JsonNode first, JsonNode second, String pointer) {
        return !first.at(pointer).equals(second.at(pointer));
    }

    private static String withoutNamespaceId(String key) {
        return key.replaceFirst("/[^/]+", "");
    }

    /** Treats a damaged record as empty, because the damage may be the reason for the restore. */
    static Map<String, JsonNode> parse(List<RawRecord> records, Kind kind) {
        return new TreeMap<>(Maps.transformValues(byKey(records, kind), json -> {
            try {
                return JSON.readTree(json);
            } catch (JsonProcessingException damaged) {
                return MissingNode.getInstance();
            }
        }));
    }

    private static Map<String, String> byKey(List<RawRecord> records, Kind kind) {
        Map<String, String> byKey = new TreeMap<>();
        records.stream()
                .filter(record -> record.hasKind(kind))
                .forEach(record -> byKey.put(record.key(), record.json()));
        return byKey;
    }
}
