@param String state
@param String count = ""
!{var icon = @`<svg viewBox="-6 -6 12 12" aria-hidden="true">@template.part.symbol(state = state)</svg>`;}
!{var figure = @`@if(!count.isEmpty())<span class="num">${count}</span> @endif`;}
<span class="state ${state}" data-testid="${count.isEmpty() ? null : state}">${icon}${figure}${state}</span>