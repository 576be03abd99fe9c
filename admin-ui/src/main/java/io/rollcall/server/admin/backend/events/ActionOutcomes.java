package io.rollcall.server.admin.backend.events;

import com.google.common.math.LongMath;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.store.audit.AuditEvent.Category;
import io.rollcall.server.store.audit.AuditReader.ListedRecord;
import io.rollcall.server.store.audit.AuditTrail;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Joins actions with their outcomes, during one scan of the audit log. An action is recorded before it runs, and a
 * second record follows if it fails or creates a namespace. That record repeats the first one, so only the newest
 * record of each action is listed. Not thread-safe.
 */
final class ActionOutcomes {
    private static final Set<Category> CATEGORIES = Set.of(Category.ACTION, Category.ACCOUNT);

    private static final int BATCH_SIZE = 256;

    /** A user's text cannot match, because JSON escapes its quotes. */
    private static final Pattern ACTION_ID = Pattern.compile("\"action_id\":\"([^\"]+)");

    private final AuditTrail trail;
    private final Set<String> seen = new HashSet<>();

    /** @param start where the scan starts. An action before that position may have its outcome after it. */
    ActionOutcomes(AuditTrail trail, Scopes scopes, EventId start) throws IOException {
        this.trail = trail;
        EventId position =
                new EventId("", LongMath.saturatedAdd(start.number(), ConsoleAudit.MAX_RUN_TIME.toMillis() * 1_000));
        List<ListedRecord> batch;
        do {
            batch = scopes.between(start.number(), position, CATEGORIES, BATCH_SIZE);
            for (ListedRecord record : batch) {
                position = new EventId(record.scope(), record.number());
                if (position.compareTo(start) >= 0) {
                    isListed(record);
                }
            }
        } while (batch.size() == BATCH_SIZE);
    }

    /** Returns false for an action that is still running, or has a newer record. Pass the records newest first. */
    boolean isListed(ListedRecord record) {
        if (!CATEGORIES.contains(record.category())) {
            return true;
        }
        Matcher id = ACTION_ID.matcher(record.text());
        return !id.find() || (seen.add(id.group(1)) && !trail.isRunning(id.group(1)));
    }
}
