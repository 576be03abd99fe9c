package io.rollcall.server.tenant.restore;

import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RecordSet;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.tenant.incident.ObservedTime;
import io.rollcall.server.tenant.incident.ObservedTime.Span;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.team.Team;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Compares a backup with the store that its restore replaces, and takes away the access that has been taken away there
 * (I6). Access that was granted after the backup is not copied, because such a grant may be the reason for the restore.
 *
 * <p>A revocation that has its own record counts in any store. A record that is merely missing or different counts only
 * if the previous store {@linkplain #isLater continues the backup}. Not thread-safe.
 */
public final class CarryOver {
    private final RecordSet restored;
    private final RecordSet previous;
    private final Duration maxTokenLifetime;
    private final Instant now;
    private final boolean isLater;
    private final List<String> carried = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** @param maxTokenLifetime the gateway's limit, which applies to a namespace without its own */
    public CarryOver(List<RawRecord> backup, List<RawRecord> previous, Duration maxTokenLifetime, Instant now) {
        this.maxTokenLifetime = maxTokenLifetime;
        this.restored = new RecordSet(backup);
        this.previous = new RecordSet(previous);
        this.now = now;
        isLater = ObservedTime.includesLastRun(
                        this.previous.all(Kind.OBSERVED_TIME, Span.class).values(),
                        restored.all(Kind.OBSERVED_TIME, Span.class).values())
                .orElseGet(() -> restored.all(Kind.NAMESPACE, NamespaceRecord.class).values().stream()
                        .anyMatch(namespace -> previousVersion(namespace).isPresent()));
    }

    /** Carries over what concerns namespaces, their trust and their identities. */
    public void applyToNamespaces() {
        for (NamespaceRecord namespace :
                restored.all(Kind.NAMESPACE, NamespaceRecord.class).values()) {
            previousVersion(namespace).ifPresent(later -> new RemovedTrust(this).apply(namespace, later));
        }
        new RevokedIdentities(this).apply();
    }

    /** Returns the records that will be restored, which callers edit. */
    public RecordSet restored() {
        return restored;
    }

    public RecordSet previous() {
        return previous;
    }

    Duration maxTokenLifetime() {
        return maxTokenLifetime;
    }

    public Instant now() {
        return now;
    }

    /**
     * Returns whether the previous store is a later state of the one that was backed up. It is not if it was started
     * empty, or from an older backup, or if it was left behind when the gateway moved.
     */
    public boolean isLater() {
        return isLater;
    }

    /** Returns whether the backup has a namespace of this name that was deleted later. */
    public boolean wasDeleted(String namespace) {
        return isLater
                && restored.find(Kind.NAMESPACE, namespace, NamespaceRecord.class)
                        .filter(record -> wasDeleted(
                                Kind.NAMESPACE,
                                namespace,
                                NamespaceRecord.class,
                                later -> later.id().equals(record.id())))
                        .isPresent();
    }

    /** Returns whether the backup has a team with this name and ID that was deleted later. */
    public boolean wasTeamDeleted(String name, String id) {
        return isLater
                && restored.find(Kind.TEAM, name, Team.class)
                        .filter(team -> team.id().equals(id))
                        .isPresent()
                && wasDeleted(Kind.TEAM, name, Team.class, later -> later.id().equals(id));
    }

    /** A damaged record does not count as deleted. */
    private <T> boolean wasDeleted(Kind kind, String key, Class<T> type, Predicate<T> isSame) {
        return !previous.contains(kind, key)
                || previous.find(kind, key, type).filter(isSame.negate()).isPresent();
    }

    Optional<NamespaceRecord> previousVersion(NamespaceRecord namespace) {
        return previous.find(Kind.NAMESPACE, namespace.name(), NamespaceRecord.class)
                .filter(later -> later.id().equals(namespace.id()));
    }

    /** Adds something that has been carried over to the report. */
    public void report(String line) {
        carried.add(line);
    }

    void warn(String line) {
        warnings.add(line);
    }

    /**
     * Returns the lines to print after the restore has succeeded.
     *
     * @param source describes the previous store
     */
    public List<String> describe(String source) {
        List<String> returned = new ArrayList<>();
        restored.keys(Kind.NAMESPACE).stream()
                .filter(this::wasDeleted)
                .forEach(name -> returned.add("namespace " + name));
        restored.all(Kind.TEAM, Team.class).values().stream()
                .filter(team -> wasTeamDeleted(team.name(), team.id()))
                .forEach(team -> returned.add("team " + team.name()));
        List<String> lines = new ArrayList<>();
        if (carried.isEmpty()) {
            lines.add("The previous store, " + source + ", has no revocations that the backup lacks.");
        }
        addList(lines, "These revocations were carried over from " + source + ":", carried);
        addList(
                lines,
                "These were deleted after the backup. They return with all access that they had then:",
                returned);
        lines.addAll(warnings);
        previous.damaged()
                .forEach(record -> lines.add("The " + record + " of the previous store is damaged. If it took access"
                        + " away, that access is valid again."));
        if (!isLater) {
            lines.add("The previous store is not a later state of the backup's store. Accounts, passwords, roles, keys"
                    + " and CAs that were removed or replaced after the backup may therefore be valid again. If you"
                    + " have the later store, repeat the restore with --previous.");
        }
        return lines;
    }

    private static void addList(List<String> lines, String heading, List<String> entries) {
        if (!entries.isEmpty()) {
            lines.add(heading);
            entries.forEach(entry -> lines.add("  " + entry));
        }
    }
}
