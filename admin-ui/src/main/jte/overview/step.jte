@import gg.jte.Content
@param String name
@param boolean isDone
@param Content content
<li data-state="${isDone ? "done" : "open"}"><span class="tick" aria-hidden="true">${isDone ? "✓" : ""}</span>
    <div><p class="name">${name}@if(isDone)<span class="sr">: done</span>@endif</p>@if(!isDone)${content}@endif</div>
</li>
