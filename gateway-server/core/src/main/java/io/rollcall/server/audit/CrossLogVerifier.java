package io.rollcall.server.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rollcall.server.audit.AuditEvent.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Cross-checks the audit logs of gateways that shared a registry. Each revision of a namespace must appear in exactly
 * one log: the log of the gateway that owned the namespace at the time.
 *
 * <p>In this class, a "claim" is a period during which one gateway owned a namespace. Later claims have higher numbers.
 * For example, suppose that gateway B takes over a namespace from gateway A:
 *
 * <pre>
 *   A's log: claim 5 starts at revision 0, revisions 1 to 4 are logged, the gateway is killed
 *   B's log: claim 9 starts at revision 3, revisions 4 and 5 are logged, the namespace is closed
 * </pre>
 *
 * <p>B started at revision 3, so A never committed its revision 4. That entry in A's log is therefore ignored.
 *
 * <p>Repeated registrations are logged later in a summary line ({@link RegistrationSummarizer}), and a crash can lose
 * that line. Missing revisions are therefore tolerated if the ownership period ended with a crash.
 *
 * <p>This class is not thread-safe. It holds a few numbers per line in memory.
 */
final class CrossLogVerifier {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, Kind> RELEVANT_KINDS =
            EnumSet.of(Kind.NAMESPACE_OPENED, Kind.NAMESPACE_CLOSED, Kind.CHANGE, Kind.NOT_COMMITTED, Kind.SUMMED_UP)
                    .stream()
                    .collect(Collectors.toMap(Kind::logName, kind -> kind));

    /**
     * The relevant log lines, keyed by namespace, log name and line number. Keying by line number sorts the lines and
     * removes duplicates, because {@link #read} may receive lines out of order or twice.
     */
    private final Map<String, Map<String, SortedMap<Long, Line>>> namespaces = new TreeMap<>();
    /** The line numbers of the {@code gateway-stopped} events, which mark graceful shutdowns, keyed by log name. */
    private final Map<String, SortedSet<Long>> stops = new TreeMap<>();

    /**
     * The event type of a log line and the two numbers that the cross-check needs from it.
     *
     * @param first the first revision that the line covers. For a {@code namespace-opened} line, this is instead the
     *     number that identifies the ownership period. For a {@code not-committed} line, it is the number of the first
     *     uncommitted log line.
     * @param last the last revision that the line covers. For a {@code not-committed} line, this is instead the number
     *     of the last uncommitted log line.
     */
    private record Line(Kind kind, long first, long last) {}

    /** A period during which one gateway owned a namespace. */
    private static final class Claim {
        private final String log;
        private final long number;
        private final long openedAt;
        /**
         * The log lines in which the owning gateway summarized the namespace's repeated registrations. The list
         * includes lines from outside this ownership period, because a summary may be written late, after the gateway
         * has lost and regained ownership of the namespace.
         */
        private final List<Line> summaries;
        /** Maps each revision from this ownership period to the number of the log line that records the revision. */
        private final TreeMap<Long, Long> lines = new TreeMap<>();

        private boolean isClosed;

        Claim(String log, Line opened, List<Line> summaries) {
            this.log = log;
            this.number = opened.first();
            this.openedAt = opened.last();
            this.summaries = summaries;
        }

        void add(long seq, Line line) {
            if (line.kind() == Kind.CHANGE) {
                for (long revision = line.first(); revision <= line.last(); revision++) {
                    lines.put(revision, seq);
                }
            } else {
                isClosed |= line.kind() == Kind.NAMESPACE_CLOSED;
            }
        }

        boolean has(long revision) {
            return lines.containsKey(revision)
                    || summaries.stream()
                            .anyMatch(summary -> summary.first() <= revision && revision <= summary.last());
        }
    }

    /**
     * Records a log line for the cross-log check. The caller must already have verified the line's hash.
     *
     * @param log the name of the log that contains the line
     */
    void read(String log, long seq, String text) throws IOException {
        JsonNode line = JSON.readTree(text);
        String event = line.path("event").asText();
        Kind kind = RELEVANT_KINDS.get(event);
        if (event.equals(Kind.GATEWAY_STOPPED.logName())) {
            stops.computeIfAbsent(log, absent -> new TreeSet<>()).add(seq);
        } else if (kind != null && line.has("namespace")) {
            namespaces
                    .computeIfAbsent(line.path("namespace").asText(), absent -> new TreeMap<>())
                    .computeIfAbsent(log, absent -> new TreeMap<>())
                    .put(seq, line(kind, line));
        }
    }

    private static Line line(Kind kind, JsonNode line) {
        return switch (kind) {
            case NAMESPACE_OPENED -> numbers(kind, line, "claim", "revision");
            case NOT_COMMITTED -> numbers(kind, line, "first_line", "last_line");
            case SUMMED_UP -> numbers(kind, line, "first_revision", "last_revision");
            case CHANGE -> {
                JsonNode changes = line.path("changes"); // the changes in one line have consecutive revisions
                yield new Line(
                        kind,
                        changes.path(0).path("revision").asLong(1),
                        changes.path(changes.size() - 1).path("revision").asLong());
            }
            default -> new Line(kind, 0, 0);
        };
    }

    private static Line numbers(Kind kind, JsonNode line, String first, String last) {
        return new Line(kind, line.path(first).asLong(), line.path(last).asLong());
    }

    /**
     * Checks that each registry revision was logged by exactly one gateway, the namespace's owner at the time. Returns
     * a description of the first violation, or empty if there is none.
     */
    Optional<String> fault() {
        for (Map.Entry<String, Map<String, SortedMap<Long, Line>>> namespace : namespaces.entrySet()) {
            List<Claim> claims = new ArrayList<>();
            namespace.getValue().forEach((log, lines) -> claims.addAll(claims(log, lines)));
            claims.sort(Comparator.comparingLong(claim -> claim.number));
            for (int i = 0; i < claims.size(); i++) {
                long end = i == claims.size() - 1 ? Long.MAX_VALUE : claims.get(i + 1).openedAt;
                Optional<String> fault = fault(namespace.getKey(), claims.get(i), end);
                if (fault.isPresent()) {
                    return fault;
                }
            }
        }
        return Optional.empty();
    }

    private List<Claim> claims(String log, SortedMap<Long, Line> lines) {
        List<Line> summaries = of(Kind.SUMMED_UP, lines);
        List<Line> notCommitted = of(Kind.NOT_COMMITTED, lines);
        SortedSet<Long> shutdowns = stops.getOrDefault(log, new TreeSet<>());
        List<Claim> claims = new ArrayList<>();
        long opened = 0;
        for (Map.Entry<Long, Line> entry : lines.entrySet()) {
            long seq = entry.getKey();
            if (entry.getValue().kind() == Kind.NAMESPACE_OPENED) {
                closeIf(!shutdowns.subSet(opened, seq).isEmpty(), claims);
                claims.add(new Claim(log, entry.getValue(), summaries));
                opened = seq;
            } else if (!claims.isEmpty()
                    && notCommitted.stream().noneMatch(range -> range.first() <= seq && seq <= range.last())) {
                claims.get(claims.size() - 1).add(seq, entry.getValue());
            }
        }
        closeIf(!shutdowns.tailSet(opened).isEmpty(), claims);
        return claims;
    }

    private static List<Line> of(Kind kind, SortedMap<Long, Line> lines) {
        return lines.values().stream().filter(line -> line.kind() == kind).toList();
    }

    private static void closeIf(boolean hasEnded, List<Claim> claims) {
        if (hasEnded && !claims.isEmpty()) {
            claims.get(claims.size() - 1).isClosed = true;
        }
    }

    /**
     * Checks that the gateway logged exactly the revisions that belong to the given ownership period, which ends at
     * revision {@code end}. Returns a description of the first mismatch, or empty if there is none.
     */
    private static Optional<String> fault(String namespace, Claim claim, long end) {
        Map.Entry<Long, Long> first = claim.lines.firstEntry();
        if (first != null && first.getKey() <= claim.openedAt) {
            return Optional.of("revision " + first.getKey() + " of namespace " + namespace + " is recorded in line "
                    + first.getValue() + " of " + claim.log
                    + ", but the gateway that wrote this log did not own the namespace yet");
        }
        if (!claim.isClosed) {
            // The gateway may have crashed during this ownership period, so skip the remaining checks. A crash can lose
            // a line that summarizes registrations, or leave a logged change uncommitted.
            return Optional.empty();
        }
        Map.Entry<Long, Long> later = claim.lines.higherEntry(end);
        if (later != null) {
            return Optional.of("revision " + later.getKey() + " of namespace " + namespace + " is recorded in line "
                    + later.getValue() + " of " + claim.log
                    + ", but another gateway owned the namespace at that revision");
        }
        long last = end < Long.MAX_VALUE ? end : claim.lines.isEmpty() ? 0 : claim.lines.lastKey();
        for (long revision = claim.openedAt + 1; revision <= last; revision++) {
            if (!claim.has(revision)) {
                return Optional.of(
                        "revision " + revision + " of namespace " + namespace + " is missing; it should be recorded in "
                                + claim.log + ", the log of the gateway that owned the namespace at that time");
            }
        }
        return Optional.empty();
    }
}
