@import io.rollcall.text.Durations
@import io.rollcall.server.admin.web.Formats
@import java.time.Duration
@import java.time.Instant
@param Instant time
@param Instant now
<time class="nowrap" datetime="${time.toString()}" title="${Formats.timestamp(time)}">${time.isAfter(now)
            ? "in " + Durations.describe(Duration.between(now, time).withNanos(0)) : Durations.ago(time, now)}</time>