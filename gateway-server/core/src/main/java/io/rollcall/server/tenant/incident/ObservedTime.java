package io.rollcall.server.tenant.incident;

import com.google.common.collect.Comparators;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.StoredRecords;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores the spans of time in which at least one gateway was recording incidents. Outside these spans, a cluster may
 * have been down without an incident being recorded. Thread-safe.
 *
 * <p>A gateway that is killed cannot store the time at which it stopped. Instead, the running gateways periodically
 * move the end of the latest span to the current time, so the span ends by itself when they all stop. All namespaces
 * share the same spans, so that the number of writes does not grow with the number of namespaces.
 *
 * <p>An interruption of less than 30 seconds usually does not end a span, and so is not listed as a gap.
 */
public final class ObservedTime {
    /** How often {@link #extend} should be called. */
    static final Duration INTERVAL = Duration.ofSeconds(10);

    /** A span that has not been extended for this long has ended. */
    private static final Duration MAX_SILENCE = INTERVAL.multipliedBy(3);

    private static final int MAX_SPANS = 50;

    private final StoredRecords<Span> records;

    /** A period of recording. It is stored as JSON, and its key is its start in milliseconds. */
    public record Span(Instant from, Instant until) {
        String key() {
            return Long.toString(from.toEpochMilli());
        }
    }

    /**
     * A period in which no gateway could record incidents. For example, no gateway was running, or each running gateway
     * either had an outdated copy of the registry or could not write to the store.
     *
     * @param until the end of the gap, or null if it still lasts
     */
    public record Gap(Instant from, @Nullable Instant until) {
        /**
         * Returns the part of this gap that follows a time. A gateway creates the namespaces of its configuration file
         * just before it begins to record, so a short rest of a gap is omitted.
         */
        public Optional<Gap> after(Instant time) {
            if (!time.isAfter(from)) {
                return Optional.of(this);
            }
            return until == null || time.plus(INTERVAL).isBefore(until)
                    ? Optional.of(new Gap(time, until))
                    : Optional.empty();
        }
    }

    /** @throws IOException if the store cannot be read */
    public ObservedTime(RecordStore store) throws IOException {
        records = new StoredRecords<>(store, RecordStore.Kind.OBSERVED_TIME, Span.class);
    }

    /**
     * Extends the latest span to the present, or starts a new span if that one has ended. Does nothing if another
     * gateway has just extended it. Blocks while it writes to the store.
     *
     * @param isAfterOutage whether the caller knows that no gateway was running a moment ago, in which case a new span
     *     is always started
     */
    void extend(Instant now, boolean isAfterOutage) throws IOException {
        Span latest = spans(now).stream()
                .max(Comparator.comparing(Span::until))
                .filter(span -> !isAfterOutage && !hasEnded(span.until(), now))
                .orElse(null);
        if (latest == null) {
            Span first = new Span(now, now);
            records.replace(first.key(), records.get(first.key()).orElse(null), first, List.of());
            dropOldest();
        } else if (latest.until().plus(INTERVAL.dividedBy(2)).isBefore(now)) {
            records.replace(latest.key(), latest, new Span(latest.from(), now), List.of());
        }
    }

    private void dropOldest() throws IOException {
        List<Map.Entry<String, Span>> newestFirst = records.matching(_ -> true).entrySet().stream()
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparing(Span::until).reversed()))
                .toList();
        for (Map.Entry<String, Span> old : newestFirst.stream().skip(MAX_SPANS).toList()) {
            records.replace(old.getKey(), old.getValue(), null, List.of());
        }
    }

    /**
     * Returns whether a store has recorded the run of the gateways during which a backup was made, at least up to that
     * backup. Returns empty if the spans cannot tell, because the backup has none, or the store has dropped that run.
     */
    public static Optional<Boolean> includesLastRun(Collection<Span> ofStore, Collection<Span> ofBackup) {
        return ofBackup.stream()
                .max(Comparator.comparing(Span::until))
                .filter(last -> ofStore.size() < MAX_SPANS
                        || ofStore.stream().anyMatch(span -> !span.from().isAfter(last.from())))
                .map(last -> ofStore.stream()
                        .anyMatch(span ->
                                span.from().equals(last.from()) && !span.until().isBefore(last.until())));
    }

    /** Returns the start of the oldest stored span, before which nothing is known. Never blocks. */
    public Instant since(Instant now) {
        return spans(now).stream().findFirst().map(Span::from).orElse(now);
    }

    /** Returns the gaps after {@link #since}, oldest first. Never blocks. */
    public List<Gap> gaps(Instant now) {
        List<Gap> gaps = new ArrayList<>();
        Optional<Instant> observedUntil = Optional.empty();
        for (Span span : spans(now)) {
            observedUntil.filter(span.from()::isAfter).ifPresent(from -> gaps.add(new Gap(from, span.from())));
            observedUntil = Optional.of(Comparators.max(observedUntil.orElse(span.until()), span.until()));
        }
        observedUntil.filter(until -> hasEnded(until, now)).ifPresent(from -> gaps.add(new Gap(from, null)));
        return gaps;
    }

    /**
     * Returns the periods in which incidents were recorded, oldest first. A period that ends in the future was written
     * by a gateway whose clock was far ahead. It is omitted, because it would hide every real gap until that time.
     */
    private List<Span> spans(Instant now) {
        return records.all().stream()
                .filter(span -> span.until().isBefore(now.plus(MAX_SILENCE)))
                .sorted(Comparator.comparing(Span::from))
                .toList();
    }

    private static boolean hasEnded(Instant until, Instant now) {
        return until.plus(MAX_SILENCE).isBefore(now);
    }
}
