@import io.rollcall.server.admin.namespace.NamespaceQuery
@import io.rollcall.server.admin.namespace.NamespacesHeading
@import io.rollcall.server.admin.web.Parameters
@param NamespacesHeading model
!{var query = model.query();}
<div class="heading">
    <h1>Namespaces</h1>
    @if(model.mayCreate())
        <a class="button primary" id="create-namespace"
            href="/create-namespace">Create namespace</a>
    @endif
</div>
<form class="filter" action="/namespaces">
    <label class="sr" for="text">Filter by name</label>
    <input id="text" name="text" type="search" value="${query.text()}" placeholder="Filter by name" maxlength="100"
        autocomplete="off" autocapitalize="none" spellcheck="false">
    <input type="hidden" name="show" value="${Parameters.enumValue(query.show())}">
    <input type="hidden" name="order" value="${Parameters.enumValue(query.order())}">
    <button class="button" type="submit">Filter</button>
</form>
<p class="choices" role="group" aria-label="Show">
    @for(var show : NamespaceQuery.Show.values())
        <a class="button" href="/namespaces${query.with(show).queryString()}"
            aria-current="${String.valueOf(query.show() == show)}">${show.label()}</a>
    @endfor
</p>
