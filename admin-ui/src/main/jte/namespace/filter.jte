@import io.rollcall.server.admin.namespace.NamespaceModel
@import io.rollcall.server.admin.node.NodeOrder
@import io.rollcall.server.admin.web.Parameters
@param NamespaceModel model
!{var query = model.table().query();}
!{var filter = query.filter();}
<form class="filter" method="get" data-filter>
    <input type="search" id="filter-text" name="text" value="${filter.text()}" maxlength="200"
           placeholder="Name, ID, address, zone=north" data-preserve
           aria-label="Search by name, ID, address, join token, capabilities or metadata">
    <select id="filter-state" name="state" aria-label="State" data-preserve>
        <option value="">All states</option>
        @for(var state : model.states())
        <option value="${state.label()}" selected="${filter.state().orElse(null) == state}">${state.label()}</option>
        @endfor
    </select>
    <input class="capability" type="search" id="filter-capability" name="capability" value="${filter.capability()}"
           maxlength="200" placeholder="Capability" aria-label="Capability (exact match)" data-preserve>
    @if(query.order() != NodeOrder.STATE)
    <input type="hidden" name="order" value="${Parameters.enumValue(query.order())}">
    @endif
    @if(!query.key().isEmpty())<input type="hidden" name="key" value="${query.key()}">@endif
    @if(query.descending())<input type="hidden" name="descending" value="true">@endif
    <noscript><button class="button" type="submit">Filter</button></noscript>
</form>
