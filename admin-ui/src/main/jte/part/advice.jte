@import io.rollcall.server.admin.web.QuotedCommands
@param String text
@for(var span : QuotedCommands.spans(text))@if(span.isCommand())<code
    class="command">${span.text()}</code>@else${span.text()}@endif@endfor