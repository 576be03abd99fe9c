@import io.rollcall.server.admin.web.Formats
@import java.time.Instant
@param Instant time
@param Instant now
@param String ahead
@param String past
<p class="small">
    @if(time.isAfter(now))${ahead}@else<span class="sign problem">${past}</span>@endif
    @template.part.when(time = time, now = now), <span class="nowrap">${Formats.timestamp(time)}</span>
</p>
