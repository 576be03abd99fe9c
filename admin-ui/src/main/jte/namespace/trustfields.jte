@import io.rollcall.server.admin.namespace.TrustForm
@param TrustForm form
@param String refusal
@if(TrustForm.asksForForce(refusal))
@template.part.field(name = "force-replace", label = "force-replace", value = "",
        hint = "To save this trust anyway, enter the ID from the message above.")
@endif
@for(var key : TrustForm.keys())
!{var name = key.name();}
<label for="${name}">${name}</label>
@if(TrustForm.isFile(key))
<textarea class="mono" id="${name}" name="${name}" rows="3" spellcheck="false" autocomplete="off"
          placeholder="${form.placeholder(key)}" aria-describedby="${name}-hint">${form.value(key)}</textarea>
<input type="file" data-fills="${name}" data-pem-type="${TrustForm.pemType(key)}" hidden
       aria-label="Fill ${name} from a file">
@elseif(TrustForm.choices(key).isEmpty())
<input id="${name}" name="${name}" value="${form.value(key)}" autocomplete="off" autocapitalize="none"
       spellcheck="false" aria-describedby="${name}-hint">
@else
<select id="${name}" name="${name}" aria-describedby="${name}-hint">
    @for(var choice : TrustForm.choices(key))
    <option selected="${choice.equals(form.value(key))}">${choice}</option>
    @endfor
</select>
@endif
<span class="small" id="${name}-hint">${form.hint(key)}</span>
@if(form.isRemovable(key))
<label class="confirm">
    <input type="checkbox" name="remove" value="${name}" checked="${form.removed().contains(name)}">
    Remove the stored ${name}
</label>
@endif
@endfor
