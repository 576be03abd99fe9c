@param int omitted
@if(omitted > 0)<span class="small">${omitted} more</span>@endif
