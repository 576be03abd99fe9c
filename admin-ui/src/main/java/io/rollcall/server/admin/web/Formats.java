package io.rollcall.server.admin.web;

import io.rollcall.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats values for pages. */
public final class Formats {

    /**
     * The time zone in which pages show times and interpret the times that users enter. The logs and the API use the
     * same zone. The zone cannot depend on the user, because one cached rendering of a page serves several users. A
     * page must name the zone wherever it shows a time of day.
     */
    public static final ZoneId ZONE = ZoneId.of("UTC");

    private static final Pattern ORDINARY_WORD = Pattern.compile("(?!etcd )[a-z]+,? ");
    private static final Pattern LONG_NAME = Pattern.compile("^(.{17}).{2,}(.{8})$");
    private static final Pattern LONG_FIRST_LABEL = Pattern.compile("([^.:]{18,})\\..+");
    private static final int MAX_NAME_LENGTH = 26;
    private static final int KIB = 1_024;
    private static final char THIN_SPACE = '\u202f';
    private static final DateTimeFormatter TIMESTAMP =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZONE);
    private static final DateTimeFormatter DAY_AND_TIME =
            DateTimeFormatter.ofPattern("MM-dd HH:mm:ss", Locale.ROOT).withZone(ZONE);

    private static final DateTimeFormatter TIME_OF_DAY =
            DateTimeFormatter.ofPattern("HH:mm", Locale.ROOT).withZone(ZONE);

    private static final DateTimeFormatter DAY =
            DateTimeFormatter.ofPattern("MM-dd", Locale.ROOT).withZone(ZONE);

    private Formats() {}

    /** Formats a measured duration, such as "6.2 s" or "0.0 s". Values below ten seconds always have one decimal. */
    public static String age(Duration age) {
        long millis = Math.max(0, age.toMillis());
        return millis < 10_000 ? millis / 1_000 + "." + millis % 1_000 / 100 + " s" : Durations.describe(age);
    }

    /** Formats a number with a narrow no-break space as the thousands separator, such as "18 204". */
    public static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number).replace(',', THIN_SPACE);
    }

    /** Formats a measured value, such as "603" or "5.8". Positive values below ten have one decimal. */
    public static String decimal(double number) {
        return number > 0 && number < 10 ? String.format(Locale.ROOT, "%.1f", number) : number(Math.round(number));
    }

    /** Formats a count, such as "2 nodes" or "1 node". */
    public static String count(long number, String singular, String plural) {
        return number(number) + " " + (number == 1 ? singular : plural);
    }

    /** Formats a number of bytes, such as "0 B", "12 KiB" or "1.5 MiB". */
    public static String bytes(long bytes) {
        double value = bytes;
        for (String unit : new String[] {"B", "KiB", "MiB"}) {
            if (value < KIB) {
                return (value < 10 && value % 1 != 0 ? String.format(Locale.ROOT, "%.1f", value) : number((long) value))
                        + " " + unit;
            }
            value /= KIB;
        }
        return String.format(Locale.ROOT, "%.1f GiB", value);
    }

    /** Formats an amount as a byte size or as a plain number. */
    public static String amount(long number, boolean isBytes) {
        return isBytes ? bytes(number) : number(number);
    }

    /**
     * Cuts a long name or address in the middle, because the names of cloud machines differ near their start or at
     * their end. If the first label of a DNS name is itself long, the domain is dropped to keep that label's end.
     *
     * <pre>
     *   ip-10-120-112-134.eu-west-1.compute.internal        ip-10-120-112-134…internal
     *   gke-prod-default-pool-8f3a2b1c-x7k2                 gke-prod-default-…b1c-x7k2
     *   gke-prod-default-pool-8f3a2b1c-x7k2.c.ml.internal   gke-prod-default-…b1c-x7k2…
     * </pre>
     */
    public static String shortName(String name) {
        Matcher qualified = LONG_FIRST_LABEL.matcher(name);
        return name.length() > MAX_NAME_LENGTH && qualified.matches()
                ? shortName(qualified.group(1)) + "…"
                : LONG_NAME.matcher(name).replaceFirst("$1…$2");
    }

    /** Shortens a name to 12 characters. Unlike {@link #shortName}, it drops the domain of a longer name first. */
    public static String diagramName(String name) {
        return name.replaceFirst("^(?=.{13})([^.]*[^.0-9][^.]*)\\..*", "$1")
                .replaceFirst("^(.{4}).{2,}(.{7})$", "$1…$2");
    }

    /** Capitalizes the first letter and lowercases the rest, so that "ACTIVE" becomes "Active". */
    public static String capitalized(String word) {
        return word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1).toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the CSS class that shows a message with a capital first letter. Returns an empty string if the message
     * starts with a name whose case must not change, such as a path, a setting or "etcd".
     */
    public static String sentenceClass(String message) {
        return ORDINARY_WORD.matcher(message).lookingAt() ? "sentence" : "";
    }

    /** Formats an instant in UTC without the year, such as "12-18 14:02:11", for compact lists. */
    public static String dayAndTime(Instant instant) {
        return DAY_AND_TIME.format(instant);
    }

    /** Formats the time of day in UTC, such as "14:02". */
    public static String timeOfDay(Instant instant) {
        return TIME_OF_DAY.format(instant);
    }

    /**
     * Formats the time of day of {@code instant}, such as "14:02". If {@code instant} and {@code near} fall on
     * different days, the result also includes the date, as in "12-18 14:02".
     */
    public static String clockTime(Instant instant, Instant near) {
        boolean isSameDay = LocalDate.ofInstant(instant, ZONE).equals(LocalDate.ofInstant(near, ZONE));
        return (isSameDay ? "" : DAY.format(instant) + " ") + timeOfDay(instant);
    }

    /** Formats an instant, such as "2026-11-23 14:02:11 UTC". */
    public static String timestamp(Instant instant) {
        return TIMESTAMP.format(instant) + " " + ZONE;
    }
}
