@import io.rollcall.server.admin.web.Formats
@param String name
<span class="cut" title="${name}">${Formats.shortName(name)}</span>