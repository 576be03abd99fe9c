package io.rollcall.server.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.rollcall.server.audit.AuditEvent.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks the audit logs of a gateway cluster against each other. No gateway's log may be missing
 * ({@link MissingLogDetector}), and each committed revision of a namespace must be in the log of the gateway that owned
 * the namespace at the time.
 *
 * <p>A <i>claim</i> is a period during which one gateway owned a namespace. Later claims have higher numbers. For
 * example, gateway B takes over from gateway A:
 *
 * <pre>
 *   A's log: claim 5 opens at revision 0, records of revisions 1 to 4
 *   B's log: claim 9 opens at revision 3, records of revisions 4 and 5
 * </pre>
 *
 * <p>A's log must have revisions 1 to 3. Its record of revision 4 is not a fault, but a change that was never
 * committed: A was killed before the commit, or exited before it received the commit's outcome.
 *
 * <p>Not thread-safe. Holds two numbers in memory for each revision.
 */
final class CrossLogVerifier {
    private static final Map<String, Kind> KINDS =
            Arrays.stream(Kind.values()).collect(Collectors.toMap(Kind::logName, kind -> kind));

    private final MissingLogDetector logs = new MissingLogDetector();
    /** The first sequence number of each chain, by log name and chain name. */
    private final Map<List<String>, Long> chainStarts = new HashMap<>();
    /** The records of each namespace, by namespace and then by log name. */
    private final Map<String, Map<String, NamespaceLog>> namespaces = new TreeMap<>();
    /** The claims by namespace, registry id and number. A restored registry has a new id, and reuses numbers. */
    private final Map<String, Map<String, NavigableMap<Long, Claim>>> claims = new TreeMap<>();
    /** The claims that were opened since the latest startup record, by log name. */
    private final Map<String, List<Claim>> sinceStartup = new HashMap<>();

    /** The revisions that erasures used, by namespace and registry id. No claim is open during an erasure. */
    private final Map<List<String>, RangeSet<Long>> erased = new HashMap<>();

    /** The records of one namespace in one log. */
    private static final class NamespaceLog {
        private final boolean isFromStart;
        private final RangeSet<Long> summarized = TreeRangeSet.create();
        private @Nullable Claim first;
        private @Nullable Claim current;
        /** The claim of the latest change. The outcome of a commit can arrive after the next claim has opened. */
        private @Nullable Claim lastChanged;

        NamespaceLog(boolean isFromStart) {
            this.isFromStart = isFromStart;
        }

        /** Returns whether retention has certainly deleted none of this log's claims that follow the given one. */
        boolean isCompleteAfter(Claim claim) {
            return isFromStart
                    || (first != null && first.registry.equals(claim.registry) && first.number <= claim.number);
        }
    }

    private static final class Claim {
        private final String log;
        private final String registry;
        private final long number;
        private final long openedAt;
        private final Instant time;
        /** Maps each recorded revision to the sequence number of its record. */
        private final NavigableMap<Long, Long> records = new TreeMap<>();
        /** The summarized revisions of each log that has this claim. A summary can follow the end of its claim. */
        private final List<RangeSet<Long>> summarized = new ArrayList<>();
        /** The highest revision that was recorded before the first summarized registration, or null without one. */
        private @Nullable Long summarizedAfter;

        private boolean hasStoppedGracefully;

        Claim(String log, JsonNode opened) {
            this.log = log;
            this.registry = opened.path("registry").asText();
            this.number = opened.path("claim").asLong();
            this.openedAt = opened.path("revision").asLong();
            this.time = MissingLogDetector.time(opened, "time");
        }

        long lastRevision() {
            return records.isEmpty() ? openedAt : records.lastKey();
        }
    }

    /**
     * Adds a record whose hash has been verified. The records of a log must arrive in order. A log may be read more
     * than once, if each reading has a different name.
     */
    void read(String log, String chain, long seq, JsonNode record) {
        boolean isFromStart = chainStarts.computeIfAbsent(List.of(log, chain), absent -> seq) == 1;
        logs.read(log, isFromStart, record);
        Kind kind = KINDS.get(record.path("event").asText());
        if (kind == Kind.GATEWAY_STARTED) {
            sinceStartup.put(log, new ArrayList<>());
        } else if (kind == Kind.GATEWAY_STOPPED) {
            sinceStartup.getOrDefault(log, List.of()).forEach(claim -> claim.hasStoppedGracefully = true);
        } else if (kind == Kind.NAMESPACE_ERASED) {
            erased(record.path("namespace").asText(), record.path("registry").asText())
                    .add(range(record.path("request"), "first_revision", "last_revision"));
        } else if (kind != null && record.has("namespace")) {
            NamespaceLog namespace = namespaces
                    .computeIfAbsent(record.path("namespace").asText(), absent -> new TreeMap<>())
                    .computeIfAbsent(log, absent -> new NamespaceLog(isFromStart));
            if (kind == Kind.NAMESPACE_OPENED) {
                open(namespace, log, record);
            } else if (namespace.current != null) {
                add(namespace, namespace.current, kind, seq, record);
            }
        }
    }

    private RangeSet<Long> erased(String namespace, String registry) {
        return erased.computeIfAbsent(List.of(namespace, registry), absent -> TreeRangeSet.create());
    }

    private void open(NamespaceLog namespace, String log, JsonNode record) {
        Claim opened = new Claim(log, record);
        if (opened.number == 0) {
            namespace.current = null; // the gateway did not share its registry at that time
            return;
        }
        // A claim opens again if the namespace is removed from the configuration and added again.
        Claim claim = claims.computeIfAbsent(record.path("namespace").asText(), absent -> new TreeMap<>())
                .computeIfAbsent(opened.registry, absent -> new TreeMap<>())
                .computeIfAbsent(opened.number, absent -> opened);
        claim.summarized.add(namespace.summarized);
        namespace.current = claim;
        if (namespace.first == null) {
            namespace.first = claim;
        }
        if (sinceStartup.containsKey(log)) {
            sinceStartup.get(log).add(claim);
        }
    }

    private static void add(NamespaceLog namespace, Claim claim, Kind kind, long seq, JsonNode record) {
        if (kind == Kind.CHANGE) {
            record.path("changes")
                    .forEach(change ->
                            claim.records.merge(change.path("revision").asLong(), seq, Math::max));
            namespace.lastChanged = claim;
        } else if (kind == Kind.NOT_COMMITTED && namespace.lastChanged != null) {
            NavigableMap<Long, Long> records = namespace.lastChanged.records;
            Range<Long> retracted = range(record, "first_seq", "last_seq");
            while (!records.isEmpty() && retracted.contains(records.lastEntry().getValue())) {
                records.pollLastEntry();
            }
        } else if (kind == Kind.SUMMARIZING && claim.summarizedAfter == null) {
            claim.summarizedAfter = claim.lastRevision();
        } else if (kind == Kind.SUMMARY && record.has("first_revision")) {
            namespace.summarized.add(range(record, "first_revision", "last_revision"));
        }
    }

    private static Range<Long> range(JsonNode record, String first, String last) {
        long from = record.path(first).asLong();
        return Range.closedOpen(from, Math.max(from, record.path(last).asLong() + 1));
    }

    /** Returns the ids of the gateways that wrote the logs. The set is empty if none belongs to a gateway cluster. */
    Set<String> gateways() {
        return logs.writers();
    }

    /** Returns a description of each missing log, by gateway id. */
    SortedMap<String, String> missingLogs() {
        return logs.missing();
    }

    /**
     * Describes the first misplaced or missing revision of each claim. If the gateways are running, a revision may have
     * been recorded just after its log was read. Such a fault does not recur when the logs are read again.
     */
    List<String> faults() {
        List<String> faults = new ArrayList<>();
        Instant completeFrom = logs.completeFrom();
        claims.forEach((namespace, registries) -> registries.values().forEach(history -> {
            Map<String, NamespaceLog> byLog = namespaces.getOrDefault(namespace, Map.of());
            for (Claim claim : history.values()) {
                // The next claim proves which revisions were committed. However, those revisions may belong to a claim
                // in between, if that claim's records have aged out or are in a log that is known to be missing.
                Map.Entry<Long, Claim> next = history.higherEntry(claim.number);
                long committed = next == null ? claim.lastRevision() : next.getValue().openedAt;
                boolean isComplete = claim.time.isAfter(completeFrom)
                        && byLog.values().stream().allMatch(log -> log.isCompleteAfter(claim));
                long last = isComplete ? committed : Math.min(committed, claim.lastRevision());
                fault(namespace, claim, last).ifPresent(faults::add);
            }
        }));
        return faults;
    }

    private Optional<String> fault(String namespace, Claim claim, long last) {
        Map.Entry<Long, Long> first = claim.records.firstEntry();
        if (first != null && first.getKey() <= claim.openedAt) {
            return Optional.of("revision " + first.getKey() + " of namespace " + namespace + " is in record "
                    + first.getValue() + " of " + claim.log + ", but that gateway did not own the namespace yet");
        }
        // A summary is written seconds after its commits, so only a graceful shutdown ensures that it is in the log.
        long end = claim.summarizedAfter == null || claim.hasStoppedGracefully
                ? last
                : Math.min(last, claim.summarizedAfter);
        if (end <= claim.openedAt) {
            return Optional.empty();
        }
        RangeSet<Long> missing = TreeRangeSet.create(List.of(Range.closedOpen(claim.openedAt + 1, end + 1)));
        claim.records.keySet().forEach(revision -> missing.remove(Range.closedOpen(revision, revision + 1)));
        claim.summarized.forEach(missing::removeAll);
        missing.removeAll(erased(namespace, claim.registry));
        return missing.asRanges().stream()
                .findFirst()
                .map(gap -> "revision " + gap.lowerEndpoint() + " of namespace " + namespace
                        + " is in none of the logs; the last known owner before that revision wrote " + claim.log);
    }
}
