@import io.rollcall.server.admin.namespace.NodeTable
@param NodeTable.Header header
<th scope="col" aria-sort="${header.sort()}">
    <a id="by-${header.id()}" href="${header.href()}">${header.name()}</a>
    @if(header.sort() != null)<span aria-hidden="true">${header.arrow()}</span>@endif
</th>
