@import io.rollcall.adminui.page.Parameters
@import io.rollcall.adminui.nodes.NodeOrder
@import io.rollcall.adminui.nodes.NodeQuery
@param NodeQuery query
@param NodeOrder column
@param String name
@param boolean numeric = false
!{boolean isSorted = query.order() == column;}
<th scope="col" class="${numeric ? "right" : null}" aria-sort="${isSorted ? (query.descending() ? "descending" : "ascending") : null}"><a id="by-${Parameters.enumValue(column)}" href="${query.sortedBy(column).queryString().isEmpty() ? "?" : query.sortedBy(column).queryString()}">${name}@if(isSorted)<span aria-hidden="true"> ${query.descending() ? "↓" : "↑"}</span>@endif</a></th>
