@import io.rollcall.server.admin.namespace.NamespaceModel
@import io.rollcall.server.admin.namespace.NodeColumn
@import io.rollcall.server.admin.view.NodeRow
@import io.rollcall.server.admin.web.Formats
@param NamespaceModel model
@param NodeRow row
@param NodeColumn column
<%-- NodeColumn.content must cover everything that a cell shows. --%>
!{var node = row.registration().orElse(null);}
@if(column == NodeColumn.ADDRESS)
<span class="mono">@template.part.name(name = NodeColumn.address(row).orElseThrow())</span>
@elseif(column == NodeColumn.JOINED)
@template.part.ago(time = node.entry().joinedAt(), now = model.now())
@elseif(column == NodeColumn.CREDENTIALS && row.enrollment().isPresent())
@template.enrollment.credentials(row = row.enrollment().get())
@elseif(column == NodeColumn.CREDENTIALS && row.certificateExpiry().isPresent())
<span class="nowrap">expire @template.part.when(time = row.certificateExpiry().get(), now = model.now())</span>
@elseif(column == NodeColumn.CREDENTIALS)
<span class="muted nowrap">${model.isManaged() ? "not enrolled" : "external"}</span>
@elseif(node == null && row.notReady().isPresent())
<span class="nowrap">@template.part.ago(time = row.notReady().get().since(), now = model.now())</span>
@elseif(node == null)
<span class="small">renewed @template.enrollment.renewal(row = row.enrollment().get(), now = model.now())</span>
@else
@if(node.hasHeartbeatSince(model.gateway().startedAt()))
<time class="nowrap" datetime="${node.lastSeen().toString()}">${Formats.age(node.heartbeatAge())} ago</time>
@else
<span class="muted nowrap" title="No heartbeat since the gateway started">none since startup</span>
@endif
!{long missed = model.missedHeartbeats(node);}
@if(missed > 0)<span class="muted nowrap">${Formats.number(missed)} missed</span>@endif
@endif
