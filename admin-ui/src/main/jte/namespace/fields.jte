@import io.rollcall.server.admin.namespace.NamespaceForm
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.base.config.NamespaceKey
@import io.rollcall.text.ActionWarnings
@param NamespaceForm form
@param boolean isNew = false
<%-- All fields but the bootstrap policy, which each form places itself. --%>
!{var quotas = form.keys().stream().filter(key -> key.isQuota()).toList();}
@for(var key : form.keys())
    @if(key.parts().isEmpty() && !key.isQuota()
            && !key.equals(NamespaceKey.BOOTSTRAP_POLICY))@template.namespace.setting(form = form, key = key,
            isNew = isNew)@endif
@endfor
@for(var key : form.keys())
    @if(!key.parts().isEmpty())
    <details class="options" id="${key.name()}" open="${form.isInUse(key)}">
        <summary>${Formats.capitalized(key.name())}</summary>
        <fieldset class="form" disabled="${!form.editable().test(key)}" aria-label="${key.name()}">
            <p class="small">${key.description()} To do without it, leave all fields empty.</p>
            @if(!isNew && key.equals(NamespaceKey.KUBERNETES) && form.isInUse(key))
                <p>${ActionWarnings.OF_CHANGING_A_KUBERNETES_RULE}</p>
            @endif
            @for(var part : key.parts())
                !{var name = key.name() + "." + part.name();}
                @if(part.name().endsWith("-ca"))
                <label for="${name}">${part.name()}</label>
                <textarea class="mono" id="${name}" name="${name}" rows="3" spellcheck="false"
                    aria-describedby="${name}-hint">${form.value(key, part)}</textarea>
                <span class="small" id="${name}-hint">${part.description()}</span>
                @else
                @template.part.field(name = name, label = part.name(), value = form.value(key, part),
                        hint = part.description())
                @endif
            @endfor
        </fieldset>
    </details>
    @endif
@endfor
@if(!quotas.isEmpty())
!{var isNearlyFull = form.quotas().stream().anyMatch(quota -> quota.isNearlyFull());}
<details class="options" id="quota-settings" open="${isNearlyFull || quotas.stream().anyMatch(form::isInUse)}">
    <summary>Quotas</summary>
    @for(var key : quotas)@template.namespace.setting(form = form, key = key)@endfor
</details>
@endif
