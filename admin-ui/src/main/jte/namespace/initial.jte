@import io.rollcall.server.admin.namespace.NamespaceForm
@param NamespaceForm form
@template.namespace.policy(form = form, isNew = true)
<details class="options" id="more-settings" open="${form.hasMoreInUse()}">
    <summary>More settings</summary>
    @template.namespace.fields(form = form, isNew = true)
</details>
