@param String state
@param String count = ""
<span class="state ${state}" data-testid="${count.isEmpty() ? null : state}"><svg viewBox="-6 -6 12 12" <%--
    --%>aria-hidden="true">@template.part.symbol(state = state)</svg>@if(
    !count.isEmpty())<span class="num">${count}</span> @endif${state}</span>