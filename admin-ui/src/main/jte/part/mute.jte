@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.tenant.incident.Mute
@param Mute mute
<span class="wrap" data-testid="mute"><strong>Muted</strong> by ${mute.by()} until
    <time class="nowrap" datetime="${mute.until().toString()}">${Formats.timestamp(mute.until())}</time>:
    <bdi>${mute.reason()}</bdi></span>
