@import io.rollcall.server.admin.namespace.NamespaceModel
@import io.rollcall.server.admin.namespace.NodeColumn
@import io.rollcall.server.admin.namespace.NodeExcerpt
@import io.rollcall.server.admin.view.NodeRow
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.text.Printable
@param NamespaceModel model
@param NodeRow row
@param NodeColumn column
<%-- NodeColumn.content must cover everything that a cell shows. --%>
!{var node = row.registration().orElse(null);}
!{var notReady = row.notReady().orElse(null);}
@if(column == NodeColumn.ADDRESS)
<span class="mono">@template.part.name(name = NodeColumn.address(row).orElseThrow())</span>
@elseif(column == NodeColumn.HEARTBEAT)
@if(node == null && notReady != null)
<span class="nowrap">@template.part.ago(time = notReady.since(), now = model.now())</span>
@elseif(node == null)
<span class="small">renewed @template.enrollment.renewal(row = row.enrollment().get(), now = model.now())</span>
@else
@if(node.hasHeartbeatSince(model.gateway().startedAt()))<time class="nowrap" datetime="${node.lastSeen().toString()}">${Formats.age(node.heartbeatAge())} ago</time>@else<span class="muted nowrap" title="No heartbeat since the gateway started">none since startup</span>@endif@if(model.missedHeartbeats(node) > 0) <span class="muted nowrap">${Formats.number(model.missedHeartbeats(node))} missed</span>@endif
@endif
@elseif(column == NodeColumn.CREDENTIALS)
@if(row.enrollment().isPresent())@template.enrollment.credentials(row = row.enrollment().get())@elseif(row.certificateExpiry().isPresent())<span class="nowrap">expire @template.part.when(time = row.certificateExpiry().get(), now = model.now())</span>@else<span class="muted nowrap">${model.isManaged() ? "not enrolled" : "external"}</span>@endif
@elseif(column == NodeColumn.DETAILS)
@if(notReady != null && !notReady.message().isEmpty())
!{var message = Printable.quotation(notReady.message());}
<span class="quotation" title="The node reports ${message}"><bdi>${message}</bdi></span>
@endif
@if(node != null)
!{var excerpt = NodeExcerpt.of(node);}
@for(var role : NodeExcerpt.roles(node))<span class="tag">${role}</span> @endfor@for(var capability : excerpt.capabilities())<span class="tag">${capability}</span> @endfor@template.namespace.more(omitted = node.details().capabilities().size() - excerpt.capabilities().size())@for(var entry : excerpt.metadata())<span class="pair"><span class="muted">${entry.getKey()}</span> ${entry.getValue()}</span> @endfor@template.namespace.more(omitted = excerpt.omittedMetadata())
@endif
@else
@template.part.ago(time = node.entry().joinedAt(), now = model.now())
@endif
