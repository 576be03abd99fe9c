@import io.rollcall.server.admin.web.Formats
@param long model
<span id="revision" class="num" data-testid="revision" data-revision="${model}">${Formats.number(model)}</span>
