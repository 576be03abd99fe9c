@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.namespace.NamespaceForm
@import io.rollcall.server.base.config.NamespaceKey
@param NamespaceForm form
@param NamespaceKey<?> key
@param boolean isNew = false
!{var name = key.name();}
<div class="setting">
    <label for="${name}">${name}</label>
    @if(key.choices().isEmpty())
    <input id="${name}" name="${name}" value="${form.value(key)}" disabled="${!form.editable().test(key)}" maxlength="300" placeholder="${form.placeholder(key)}" autocomplete="off" autocapitalize="none" spellcheck="false" aria-describedby="${name}-hint" aria-invalid="${form.refusal().contains(name + ":") ? "true" : null}">
    @else
    <select id="${name}" name="${name}" disabled="${!form.editable().test(key)}" aria-describedby="${name}-hint">
        <option value="">default</option>
        @for(var choice : key.choices())<option selected="${choice.equals(form.value(key))}">${choice}</option>@endfor
    </select>
    @endif
    <span class="small" id="${name}-hint">@for(var quota : form.quotas())@if(quota.setting().equals(name) && quota.used().isPresent())<strong>${Formats.capitalized(quota.resource())}: ${Formats.amount(quota.used().getAsLong(), quota.isBytes())} of ${Formats.amount(quota.limit(), quota.isBytes())}.</strong> @endif@endfor${key.description()}@if(key.isFixed()) It cannot be changed after the namespace is created.@endif@if(!isNew && key.equals(NamespaceKey.NODE_TIMEOUT)) A shorter timeout applies to a running node only after the old one has passed.@endif ${form.defaultHint(key)}</span>
</div>
