@import io.rollcall.server.admin.namespace.NamespaceModel
@param NamespaceModel model
<div class="column">
@if(!model.runs().rows().isEmpty())@template.namespace.runs(table = model.runs())@endif
@template.namespace.incidents(namespace = model.summary().name(), report = model.incidents(), now = model.now())
</div>
