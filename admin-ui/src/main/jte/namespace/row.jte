@import io.rollcall.server.admin.namespace.NamespaceModel
@import io.rollcall.server.admin.namespace.NodeTable
@param NamespaceModel model
@param NodeTable.Row row
@param boolean hasDetails
!{var node = row.node();}
!{var id = row.id();}
!{var identity = node.identity().toString();}
!{var keys = model.table().keys();}
<tr data-node-id="${id}" data-state="${node.state()}" data-leader="${String.valueOf(row.isLeader())}"
    data-identity="${identity}">
@if(model.mayEvict())
<td class="select"><input type="checkbox" id="select-${identity}" form="selection" autocomplete="off"
    name="node" value="${row.formValue()}" data-key="${identity} ${node.keyVersion().hashCode()}"
    aria-label="Select ${identity}"></td>
@endif
<th scope="row" class="num">
@if(id == null)
@template.part.name(name = node.identity().name())
@else
<a id="node-${id}" href="/namespaces/${model.summary().name()}/nodes/${id}">${id}</a>
@endif
@if(row.isLeader())
<span class="leader" title="leader"><span aria-hidden="true">★</span><span class="sr">leader</span></span>
@endif
</th>
@if(model.isManaged())
<td data-label="Name">@if(node.name().isPresent())@template.part.name(name = node.name().get())@endif</td>
@endif
<td data-label="State">@template.part.state(state = node.state())
@if(row.likelyCause().isPresent())
<span class="tag" title="Likely cause">${row.likelyCause().get()}</span>
@elseif(node.notReady().isPresent())
<span class="tag">${node.notReady().get().reason().label()}</span>
@endif
</td>
@for(int i = 0; i < keys.size(); i++)<td data-metadata="${keys.get(i)}">${row.excerpt().cells().get(i)}</td>@endfor
@for(var column : model.table().columns())
@if(column.hasValue(node))
<td data-label="${column.label()}">@template.namespace.cell(model = model, row = node, column = column)</td>
@else
<td data-label="${column.label()}"></td>
@endif
@endfor
@if(hasDetails)
<td data-label="Details" class="details">
@if(!row.message().isEmpty())
<span class="quotation" title="The node reports ${row.message()}"><bdi>${row.message()}</bdi></span>
@endif
@template.namespace.excerpt(excerpt = row.excerpt())
</td>
@endif
</tr>
