package io.rollcall.server.tenant.team;

import com.google.common.collect.Sets;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A stored list of the names of all namespaces that share a {@linkplain Team#prefixOf prefix}. The index exists whether
 * or not a team owns the prefix.
 *
 * <p>The index enforces a team's maximum number of namespaces when several gateways create namespaces at once. A
 * conditional write can only check records that the writer already knows, so it cannot detect that another gateway has
 * just added a namespace. Each transaction that creates or deletes a namespace therefore also updates the index. If two
 * such transactions run concurrently, one of them fails with a conflict.
 *
 * <p>The index is never cached, and is deleted when its last name is removed. It omits the namespaces that a
 * configuration file defines, because the gateway must be able to import those while the store is unwritable. Only a
 * single gateway can have such namespaces, so no other gateway can race with the import.
 *
 * @param json the index as it was read from the store, or null if no namespace has the prefix
 */
public record PrefixIndex(
        String prefix, Set<String> names, @Nullable String json) {
    public record Stored(List<String> namespaces) {}

    static PrefixIndex read(RecordStore store, String prefix) throws IOException {
        String json = store.get(Kind.NAMESPACE_PREFIX, prefix);
        List<String> names = json == null
                ? List.of()
                : StoredRecords.fromJson(Kind.NAMESPACE_PREFIX, json, Stored.class)
                        .namespaces();
        return new PrefixIndex(prefix, Set.copyOf(names), json);
    }

    Change adding(String name) {
        return replacedBy(Sets.union(names, Set.of(name)));
    }

    Change removing(String name) {
        return replacedBy(Sets.difference(names, Set.of(name)));
    }

    Change replacedBy(Set<String> next) {
        Stored sorted = new Stored(next.stream().sorted().toList());
        return new Change(Kind.NAMESPACE_PREFIX, prefix, json, next.isEmpty() ? null : StoredRecords.toJson(sorted));
    }
}
