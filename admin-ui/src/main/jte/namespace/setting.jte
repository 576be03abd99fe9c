@import io.rollcall.server.admin.namespace.NamespaceForm
@import io.rollcall.server.base.config.NamespaceKey
@param NamespaceForm form
@param NamespaceKey<?> key
@param boolean isNew = false
!{var name = key.name();}
!{var usage = form.usage(key);}
<div class="setting">
    <label for="${name}">${name}</label>
    @if(key.choices().isEmpty())
    <input id="${name}" name="${name}" value="${form.value(key)}" disabled="${!form.editable().test(key)}"
        maxlength="300" placeholder="${form.placeholder(key)}" autocomplete="off"
        autocapitalize="none" spellcheck="false" aria-describedby="${name}-hint"
        aria-invalid="${form.refusal().contains(name + ":") ? "true" : null}">
    @else
    <select id="${name}" name="${name}" disabled="${!form.editable().test(key)}" aria-describedby="${name}-hint">
        <option value="">default</option>
        @for(var choice : key.choices())<option selected="${choice.equals(form.value(key))}">${choice}</option>@endfor
    </select>
    @endif
    <span class="small" id="${name}-hint">@if(!usage.isEmpty())<strong>${usage}</strong>
        @endif${form.hint(key, isNew)}</span>
</div>
