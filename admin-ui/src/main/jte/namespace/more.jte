@param String namespace
@param int node
@param int omitted
@if(omitted > 0)<a class="nowrap" href="/namespaces/${namespace}/nodes/${node}">${omitted} more</a>@endif
