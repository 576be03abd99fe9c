@import io.rollcall.adminui.namespaces.NamespaceQuery
@import io.rollcall.adminui.page.Parameters
@param NamespaceQuery model
<h1>Namespaces</h1>
<form class="filter" action="/namespaces">
    <label class="sr" for="q">Filter by name</label>
    <input id="q" name="q" type="search" value="${model.text()}" placeholder="Filter by name" maxlength="100" autocomplete="off" autocapitalize="none" spellcheck="false">
    <input type="hidden" name="show" value="${Parameters.enumValue(model.show())}">
    <input type="hidden" name="sort" value="${Parameters.enumValue(model.order())}">
    <button class="button" type="submit">Filter</button>
</form>
<p class="choices" role="group" aria-label="Show">
    @for(var show : NamespaceQuery.Show.values())
        <a class="button" href="/namespaces${model.with(show).queryString()}" aria-current="${String.valueOf(model.show() == show)}">${show.label()}</a>
    @endfor
</p>
