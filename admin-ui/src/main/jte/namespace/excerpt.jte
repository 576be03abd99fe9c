@import io.rollcall.server.admin.namespace.NodeExcerpt
@param NodeExcerpt excerpt
@for(var tag : excerpt.tags())<span class="tag">${tag}</span> @endfor
@if(excerpt.omittedTags() > 0)<span class="small">${excerpt.omittedTags()} more</span>@endif
@for(var entry : excerpt.metadata())
<span class="pair"><span class="muted">${entry.getKey()}</span> ${entry.getValue()}</span>
@endfor
@if(excerpt.omittedMetadata() > 0)<span class="small">${excerpt.omittedMetadata()} more</span>@endif
