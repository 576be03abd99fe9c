@import io.rollcall.text.Durations
@import io.rollcall.server.admin.web.Formats
@import java.time.Instant
@param Instant time
@param Instant now
<time datetime="${time.toString()}" title="${Formats.timestamp(time)}">${Durations.ago(time, now)}</time>