@import io.rollcall.server.admin.namespace.NamespaceModel
@param NamespaceModel model
<div class="column">
@template.namespace.incidents(namespace = model.summary().name(), report = model.incidents(), now = model.now())
@template.namespace.hour(model = model)
</div>
