package io.rollcall.server.admin.view;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies an event in the console, and orders events by time. Its text form is {@code alpha-1769860800000001}.
 *
 * <p>An ID must reveal nothing about other tenants, so it depends only on the events of its own namespace (I1). The
 * audit log's record numbers cannot serve as IDs, because some of a tenant's events share one number sequence with the
 * events of other tenants.
 *
 * @param namespace the event's namespace, or {@code NamespaceName#GATEWAY} if the event has none
 * @param number the event's time in microseconds since the Unix epoch, raised if necessary so that the numbers of a
 *     namespace strictly increase
 */
public record EventId(String namespace, long number) implements Comparable<EventId> {
    private static final Pattern TEXT = Pattern.compile("([a-z0-9-]{1,63})-([0-9]{1,18})");
    private static final Comparator<EventId> ORDER =
            Comparator.comparingLong(EventId::number).thenComparing(EventId::namespace);

    /** Parses the text form. Returns empty if the text is malformed. */
    public static Optional<EventId> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new EventId(parts.group(1), Long.parseLong(parts.group(2))))
                : Optional.empty();
    }

    /** Returns the time that this ID stands for, in whole milliseconds. */
    public Instant time() {
        return Instant.ofEpochMilli(number / 1_000);
    }

    @Override
    public int compareTo(EventId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return namespace + "-" + number;
    }
}
