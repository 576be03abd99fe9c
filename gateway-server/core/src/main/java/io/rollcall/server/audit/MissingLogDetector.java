package io.rollcall.server.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.server.audit.AuditEvent.Kind;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Finds the gateways whose audit logs are missing from a set of logs. Each log states which gateway wrote it, and lists
 * the other gateways of its gateway cluster ({@link RosterAudit}). Every listed gateway must have a log, unless that
 * gateway last ran before the retention period. Not thread-safe.
 */
final class MissingLogDetector {
    /** How long a gateway may have run after it was last seen. The roster is both written and read every hour. */
    private static final Duration ROSTER_LAG = Duration.ofHours(2);

    private static final BinaryOperator<Instant> EARLIER = BinaryOperator.minBy(Instant::compareTo);
    private static final BinaryOperator<Instant> LATER = BinaryOperator.maxBy(Instant::compareTo);

    private final Map<String, Member> members = new TreeMap<>();
    /** The time of each log's first startup record, by log name. A log has no entry if retention deleted the record. */
    private final Map<String, Instant> logStarts = new HashMap<>();
    /** The start of each gateway's log, by gateway id. The value is {@link Instant#MIN} if the start was deleted. */
    private final Map<String, Instant> writers = new HashMap<>();

    private Instant retainedFrom = Instant.EPOCH;

    private record Member(String address, Instant since, Instant seen) {
        Member merge(Member other) {
            Member latest = other.seen.isAfter(seen) || address.isEmpty() ? other : this;
            return new Member(latest.address, EARLIER.apply(since, other.since), LATER.apply(seen, other.seen));
        }
    }

    /** @param isFromStart whether the record's chain is complete, which means that retention has not shortened it */
    void read(String log, boolean isFromStart, JsonNode record) {
        String event = record.path("event").asText();
        if (event.equals(Kind.GATEWAY_STARTED.logName()) && isFromStart) {
            logStarts.merge(log, time(record, "time"), EARLIER);
        } else if (event.equals(Kind.CLUSTER_JOINED.logName()) || event.equals(Kind.CLUSTER_MEMBER.logName())) {
            writers.merge(record.path("gateway").asText(), logStarts.getOrDefault(log, Instant.MIN), EARLIER);
        }
        if (event.equals(Kind.CLUSTER_MEMBER.logName())) {
            Member member = new Member(record.path("address").asText(), time(record, "since"), time(record, "seen"));
            members.merge(record.path("member").asText(), member, Member::merge);
            retainedFrom = LATER.apply(retainedFrom, time(record, "retained_from"));
        }
    }

    /** Returns a field of a record as a time, or the start of 1970 if the field is not a time. */
    static Instant time(JsonNode record, String field) {
        try {
            return Instant.parse(record.path(field).asText());
        } catch (DateTimeParseException e) {
            return Instant.EPOCH;
        }
    }

    /** Returns the ids of the gateways that wrote the logs. */
    Set<String> writers() {
        return writers.keySet();
    }

    /** Returns a description of each missing log, by gateway id. */
    SortedMap<String, String> missing() {
        SortedMap<String, String> missing = new TreeMap<>();
        members.forEach((id, member) -> {
            String name = "gateway " + id + (member.address.isEmpty() ? "" : " (" + member.address + ")");
            if (!writers.containsKey(id) && !member.seen.isBefore(retainedFrom)) {
                missing.put(id, "the log of " + name + " is missing; that gateway was last seen at " + member.seen);
            } else if (startsLate(id, member) && !member.since.isBefore(retainedFrom)) {
                missing.put(
                        id,
                        "an earlier log of " + name + " is missing; that gateway joined at " + member.since
                                + ", but its log starts at " + writers.get(id));
            }
        });
        return missing;
    }

    /** Returns whether the gateway ran before its log was created, which means that an earlier log was removed. */
    private boolean startsLate(String id, Member member) {
        return writers.getOrDefault(id, Instant.MIN).isAfter(member.since);
    }

    /** Returns the time from which every record of every gateway should be in the logs. */
    Instant completeFrom() {
        Instant from = retainedFrom;
        for (Map.Entry<String, Member> member : members.entrySet()) {
            if (!writers.containsKey(member.getKey())) {
                from = LATER.apply(from, member.getValue().seen);
            } else if (startsLate(member.getKey(), member.getValue())) {
                from = LATER.apply(from, writers.getOrDefault(member.getKey(), from));
            }
        }
        return from.plus(ROSTER_LAG);
    }
}
