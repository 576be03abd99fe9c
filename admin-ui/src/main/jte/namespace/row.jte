@import io.rollcall.server.admin.namespace.NamespaceModel
@import io.rollcall.server.admin.namespace.NodeExcerpt
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.view.NodeRow
@import io.rollcall.text.Printable
@param NamespaceModel model
@param NodeRow row
!{var namespace = model.summary().name();}
!{var node = row.registration().orElse(null);}
!{var notReady = row.notReady().orElse(null);}
!{var message = notReady == null || notReady.message().isEmpty() ? null : Printable.quotation(notReady.message());}
!{var identity = row.identity().toString();}
!{var id = row.identity().nodeId().isPresent() ? row.identity().name() : null;}
!{boolean isLeader = node != null && node.leader();}
<tr data-node-id="${id}" data-state="${row.state()}" data-leader="${String.valueOf(isLeader)}" data-identity="${identity}">
@if(model.mayEvict())<td class="select"><input type="checkbox" id="select-${identity}" form="selection" name="node" value="${id == null ? identity : id}" aria-label="Select ${identity}"></td>@endif
<th scope="row" class="num">@if(id == null)<span class="cut" title="${identity}">${row.identity().name()}</span>@else<a id="node-${id}" href="/namespaces/${namespace}/nodes/${id}">${id}</a>@endif@if(isLeader) <span class="leader" title="leader"><span aria-hidden="true">★</span><span class="sr">leader</span></span>@endif</th>
@if(model.isManaged())<td data-label="Name">@if(row.name().isPresent())<span class="cut" title="${row.name().get()}">${row.name().get()}</span>@endif</td>@endif
<td data-label="State">@template.part.state(state = row.state())@if(node != null && node.likelyCause().isPresent()) <span class="tag" title="Likely cause">${node.likelyCause().get().label()}</span>@elseif(notReady != null) <span class="tag">${notReady.reason().label()}</span>@endif</td>
@if(node == null && notReady != null)
<td data-label="Address" class="mono"><span class="cut" title="${notReady.address()}">${notReady.address()}</span></td>
<td data-label="Last heartbeat" class="num"><span class="nowrap">@template.part.ago(time = notReady.since(), now = model.now())</span></td>
@elseif(node == null)
<td data-label="Last heartbeat" colspan="2" class="small">renewed @template.enrollment.renewal(row = row.enrollment().get(), now = model.now())</td>
@else
<td data-label="Address" class="mono"><span class="cut" title="${node.details().address()}">${node.details().address()}</span></td>
<td data-label="Last heartbeat" class="num">@if(node.hasHeartbeatSince(model.gateway().startedAt()))<time class="nowrap" datetime="${node.lastSeen().toString()}">${Formats.age(node.heartbeatAge())} ago</time>@else<span class="muted nowrap" title="No heartbeat since the gateway started">none yet</span>@endif@if(model.missedHeartbeats(node) > 0) <span class="muted nowrap">${Formats.number(model.missedHeartbeats(node))} missed</span>@endif</td>
@endif
<td data-label="Credentials">@if(row.enrollment().isPresent())@template.enrollment.credentials(row = row.enrollment().get())@elseif(row.certificateExpiry().isPresent())<span class="nowrap">expire @template.part.when(time = row.certificateExpiry().get(), now = model.now())</span>@else<span class="muted nowrap">${model.isManaged() ? "not enrolled" : "external"}</span>@endif</td>
@if(node == null)
<td data-label="Details" class="details">@if(message != null)<span class="quotation" title="The node reports ${message}"><bdi>${message}</bdi></span> @endif</td><td data-label="Joined"></td>
@else
!{var excerpt = NodeExcerpt.of(node);}
<td data-label="Details" class="details">@if(message != null)<span class="quotation" title="The node reports ${message}"><bdi>${message}</bdi></span> @endif@if(node.bootstrapNode())<span class="tag" title="Bootstrap node">bootstrap</span> @endif@if(!node.isLeaderEligible())<span class="tag">not leader-eligible</span> @endif@for(var capability : excerpt.capabilities())<span class="tag">${capability}</span> @endfor@template.namespace.more(omitted = node.details().capabilities().size() - excerpt.capabilities().size())@for(var entry : excerpt.metadata())<span class="pair"><span class="muted">${entry.getKey()}</span> ${entry.getValue()}</span> @endfor@template.namespace.more(omitted = excerpt.omittedMetadata())</td>
<td data-label="Joined" class="num nowrap">@template.part.ago(time = node.entry().joinedAt(), now = model.now())</td>
@endif
</tr>
