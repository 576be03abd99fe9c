package io.rollcall.client;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** How long a certificate or token is valid. */
record Validity(Path file, Instant begin, Instant end) {
    private static final Duration LONGEST_NOTICE = Duration.ofDays(1);

    /** Returns whether less than a tenth of its time is left, a day at most: whoever renews it should have done so. */
    boolean isNearEnd(Instant now) {
        Duration tenth = Duration.between(begin, end).dividedBy(10);
        return now.isAfter(end.minus(tenth.compareTo(LONGEST_NOTICE) < 0 ? tenth : LONGEST_NOTICE));
    }

    /** Says what to mend; only of one that is over. */
    String ended() {
        return file + " ended at " + end + "; write a new one there";
    }
}
