@import io.rollcall.server.admin.namespace.NamespaceSettingsPage
@param NamespaceSettingsPage.Model model
!{var form = model.form();}
<section class="card" id="settings-form" aria-labelledby="h-settings">
    <h2 id="h-settings">Settings</h2>
    @if(form.refusal().isEmpty())<p id="saved" role="status">The settings were saved.${model.delay()}</p>@else
    <p class="refusal" role="alert">${form.refusal()}</p>@endif
    @if(model.obstacle().isEmpty())
    <p class="small">An empty field selects the default.
        A field is disabled if your role does not allow you to change it.</p>
    @else
    <p data-testid="obstacle">${model.obstacle()}</p>
    @endif
    <form class="form" method="post" autocomplete="off">
        @template.part.form(csrf = model.csrf())
        <input type="hidden" name="shown_values" value="${model.shown()}">
        @template.namespace.policy(form = form, isNew = false, diskWarning = model.diskWarning())
        @template.namespace.fields(form = form)
        @if(form.keys().stream().anyMatch(form.editable()))
            <p class="save"><button class="button primary" type="submit">Save settings</button></p>
        @endif
    </form>
</section>
