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
 * Checks the logs of gateways that shared a registry against each other: each revision of a namespace stands in exactly one
 * of them, that of the gateway which decided then.
 *
 * <pre>
 *   log a   opened at 0 by claim 5 │ 1 2 3 4 (killed)         4 was not committed: the next claim began at 3
 *   log b                            opened at 3 by claim 9 │ 4 5 │ closed
 * </pre>
 *
 * Registrations that were added up have no line of their own; a gateway that crashed may not have written their sum.
 *
 * <p>Used by one thread. Keeps some numbers of each line.
 */
final class SharedRevisions {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, Kind> READ =
            EnumSet.of(Kind.NAMESPACE_OPENED, Kind.NAMESPACE_CLOSED, Kind.CHANGE, Kind.NOT_COMMITTED, Kind.SUMMED_UP)
                    .stream()
                    .collect(Collectors.toMap(Kind::word, kind -> kind));

    /** By namespace and log, each line at its number: they are read in another order, and some twice. */
    private final Map<String, Map<String, SortedMap<Long, Line>>> namespaces = new TreeMap<>();
    /** The lines with which gateways have ended in order, by log. */
    private final Map<String, SortedSet<Long>> stops = new TreeMap<>();

    /**
     * What a line says.
     *
     * @param first revision; of a line that opens: the claim's number; of one that takes back: the first line
     * @param last revision; of one that takes back: the last line
     */
    private record Line(Kind kind, long first, long last) {}

    /** The time in which one gateway decided for a namespace. */
    private static final class Claim {
        private final String log;
        private final long number;
        private final long openedAt;
        /** Of its whole log: a sum may be written after the next claim. */
        private final List<Line> sums;
        /** The numbers of lines, by the revisions in them. */
        private final TreeMap<Long, Long> lines = new TreeMap<>();

        private boolean isClosed;

        Claim(String log, Line opened, List<Line> sums) {
            this.log = log;
            this.number = opened.first();
            this.openedAt = opened.last();
            this.sums = sums;
        }

        void take(long seq, Line line) {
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
                    || sums.stream().anyMatch(sum -> sum.first() <= revision && revision <= sum.last());
        }
    }

    /**
     * Takes a line that is whole.
     *
     * @param log names the log
     */
    void read(String log, long seq, String text) throws IOException {
        JsonNode line = JSON.readTree(text);
        String event = line.path("event").asText();
        Kind kind = READ.get(event);
        if (event.equals(Kind.GATEWAY_STOPPED.word())) {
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
                JsonNode changes = line.path("changes"); // one command's, without a gap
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

    /** Returns the first revision that stands in two logs or in none; empty: each stands in one. */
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
        List<Line> sums = of(Kind.SUMMED_UP, lines);
        List<Line> takenBack = of(Kind.NOT_COMMITTED, lines);
        SortedSet<Long> ends = stops.getOrDefault(log, new TreeSet<>());
        List<Claim> claims = new ArrayList<>();
        long opened = 0;
        for (Map.Entry<Long, Line> entry : lines.entrySet()) {
            long seq = entry.getKey();
            if (entry.getValue().kind() == Kind.NAMESPACE_OPENED) {
                closeIf(!ends.subSet(opened, seq).isEmpty(), claims);
                claims.add(new Claim(log, entry.getValue(), sums));
                opened = seq;
            } else if (!claims.isEmpty()
                    && takenBack.stream().noneMatch(back -> back.first() <= seq && seq <= back.last())) {
                claims.get(claims.size() - 1).take(seq, entry.getValue());
            }
        }
        closeIf(!ends.tailSet(opened).isEmpty(), claims);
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

    /** @param end the last revision of this claim */
    private static Optional<String> fault(String namespace, Claim claim, long end) {
        Map.Entry<Long, Long> first = claim.lines.firstEntry();
        if (first != null && first.getKey() <= claim.openedAt) {
            return Optional.of("revision " + first.getKey() + " of " + namespace + " is in line " + first.getValue()
                    + " of " + claim.log + ", but was there before its gateway decided");
        }
        if (!claim.isClosed) {
            return Optional
                    .empty(); // after a crash a sum may be missing, and a line there whose change was not committed
        }
        Map.Entry<Long, Long> later = claim.lines.higherEntry(end);
        if (later != null) {
            return Optional.of("revision " + later.getKey() + " of " + namespace + " is in line " + later.getValue()
                    + " of " + claim.log + ", but another gateway decided then");
        }
        long last = end < Long.MAX_VALUE ? end : claim.lines.isEmpty() ? 0 : claim.lines.lastKey();
        for (long revision = claim.openedAt + 1; revision <= last; revision++) {
            if (!claim.has(revision)) {
                return Optional.of("revision " + revision + " of " + namespace + " is in no log, but " + claim.log
                        + " is of the gateway that decided then");
            }
        }
        return Optional.empty();
    }
}
