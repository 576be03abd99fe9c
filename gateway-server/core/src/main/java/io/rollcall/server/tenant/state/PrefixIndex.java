package io.rollcall.server.tenant.state;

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
 * The stored names of the namespaces that share a {@linkplain Team#prefixOf prefix}, whether or not a team owns it.
 *
 * <p>Teams need this index to enforce their maximum across gateways. A conditional write can only check records that
 * the writer knows, so it cannot detect that another gateway has just added a namespace. Each creation and deletion
 * therefore also changes this one record, in the same transaction, which makes concurrent ones conflict.
 *
 * <p>The index is never cached, and is deleted when its last name is removed. It omits the namespaces that a
 * configuration file defines. Their import must work while the store is unwritable, and they need no protection against
 * races, because they cannot exist in a gateway cluster.
 *
 * @param json the stored value, or null if no namespace has the prefix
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
