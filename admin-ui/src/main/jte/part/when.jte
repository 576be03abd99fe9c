@import io.rollcall.server.admin.web.Formats
@import java.time.Duration
@import java.time.Instant
@param Instant time
@param Instant now
<time class="nowrap" datetime="${time.toString()}" title="${Formats.timestamp(time)}">${time.isAfter(now) ? "in " + Formats.duration(Duration.between(now, time).withNanos(0)) : Formats.ago(time, now)}</time>