@import io.rollcall.server.admin.web.Parameters
@import io.rollcall.server.admin.node.NodeOrder
@import io.rollcall.server.admin.node.NodeTableQuery
@param NodeTableQuery query
@param NodeOrder column
@param String name
!{boolean isSorted = query.order() == column;}
<th scope="col" aria-sort="${isSorted ? (query.descending() ? "descending" : "ascending") : null}"><a id="by-${Parameters.enumValue(column)}" href="${query.sortedBy(column).queryString().isEmpty() ? "?" : query.sortedBy(column).queryString()}">${name}@if(isSorted)<span aria-hidden="true"> ${query.descending() ? "↓" : "↑"}</span>@endif</a></th>
