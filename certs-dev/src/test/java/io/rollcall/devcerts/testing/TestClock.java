package io.rollcall.devcerts.testing;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * A UTC clock that a test can advance. Only one thread may advance it, but any thread may read it.
 */
public final class TestClock extends Clock {
    private final Clock base;
    private volatile Duration offset = Duration.ZERO;

    /** Creates a clock that also advances with the system clock. */
    public TestClock() {
        base = Clock.systemUTC();
    }

    /** Creates a clock that changes only when the test advances it. */
    public TestClock(Instant now) {
        base = Clock.fixed(now, ZoneOffset.UTC);
    }

    public void advance(Duration duration) {
        offset = offset.plus(duration);
    }

    @Override
    public Instant instant() {
        return base.instant().plus(offset);
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        return this;
    }
}
