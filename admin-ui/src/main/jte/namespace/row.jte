@import io.rollcall.server.admin.namespace.NamespaceModel
@import io.rollcall.server.admin.namespace.NodeColumn
@import io.rollcall.server.admin.view.NodeRow
@import java.util.List
@param NamespaceModel model
@param NodeRow row
@param List<NodeColumn> columns
!{var namespace = model.summary().name();}
!{var node = row.registration().orElse(null);}
!{var notReady = row.notReady().orElse(null);}
!{var identity = row.identity().toString();}
!{var id = row.identity().nodeId().isPresent() ? row.identity().name() : null;}
!{boolean isLeader = node != null && node.leader();}
<tr data-node-id="${id}" data-state="${row.state()}" data-leader="${String.valueOf(isLeader)}" data-identity="${identity}">
@if(model.mayEvict())<td class="select"><input type="checkbox" id="select-${identity}" form="selection" autocomplete="off" name="node" value="${id == null ? identity : id}" data-key="${identity} ${row.keyVersion().hashCode()}" aria-label="Select ${identity}"></td>@endif
<th scope="row" class="num">@if(id == null)@template.part.name(name = row.identity().name())@else<a id="node-${id}" href="/namespaces/${namespace}/nodes/${id}">${id}</a>@endif@if(isLeader) <span class="leader" title="leader"><span aria-hidden="true">★</span><span class="sr">leader</span></span>@endif</th>
@if(model.isManaged())<td data-label="Name">@if(row.name().isPresent())@template.part.name(name = row.name().get())@endif</td>@endif
<td data-label="State">@template.part.state(state = row.state())@if(node != null && node.likelyCause().isPresent()) <span class="tag" title="Likely cause">${node.likelyCause().get().label()}</span>@elseif(notReady != null) <span class="tag">${notReady.reason().label()}</span>@endif</td>
@for(var column : columns)<td data-label="${column.label()}" class="${column == NodeColumn.DETAILS ? "details" : null}">@if(column.hasValue(row))@template.namespace.cell(model = model, row = row, column = column)@endif</td>@endfor
</tr>
