@import io.rollcall.server.admin.page.Advice
@param String text
@for(var span : Advice.spans(text))@if(span.isCommand())<code class="command">${span.text()}</code>@else${span.text()}@endif@endfor