package io.rollcall.server.admin.backend.events;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditEvent.Category;
import io.rollcall.server.store.audit.AuditReader.ListedRecord;
import io.rollcall.server.store.audit.ChangeFields;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The recent changes to a namespace that this gateway's audit log already contains. In a gateway cluster, the Events
 * page has a second source besides that log: the <em>replicated history</em>, which consists of the recent changes that
 * all gateways receive through the shared store. A change can be in both sources, and must not be listed twice.
 *
 * <p>Changes are compared by all their fields, not only by revision. A gateway may log a revision and crash before
 * committing it, and the next owner then commits a different change under the same revision.
 */
final class LoggedChanges {
    private final Set<String> changes = new HashSet<>();

    /**
     * Loads the namespace's latest changes from the audit log. Reads enough records to cover a replicated history of
     * {@code historyLength} changes.
     */
    LoggedChanges(Audit audit, NamespaceName namespace, int historyLength) throws IOException {
        // Each change has at most one audit record, but historyLength records are not enough. The log also holds
        // summary records, and records of changes that failed to commit.
        int limit = 2 * historyLength + 100;
        Set<Category> categories = Set.of(Category.CHANGE, Category.UPDATE);
        for (ListedRecord record :
                audit.reader().listedBefore(0, Long.MAX_VALUE, "", List.of(namespace.value()), categories, limit)) {
            if (!audit.trail().isUncommitted(record)
                    && EventDescriber.parse(record).get("changes") instanceof List<?> logged) {
                logged.forEach(fields -> changes.add(key((Map<?, ?>) fields)));
            }
        }
    }

    boolean contains(LogEntry entry) {
        return changes.contains(key(ChangeFields.of(entry)));
    }

    /**
     * Returns a change's fields as text, for comparison. Comparing the maps would fail if a number that was parsed from
     * JSON has another Java type than the original.
     */
    private static String key(Map<?, ?> fields) {
        return new TreeMap<Object, Object>(fields).toString();
    }
}
