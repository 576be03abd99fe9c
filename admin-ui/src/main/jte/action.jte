@import io.rollcall.server.admin.web.ActionModel
@param ActionModel model
!{var form = model.form();}
<div class="page">
<section class="card narrow action">
    <h1>${form.question()}</h1>
    @if(!model.refusal().isEmpty())<p class="refusal" role="alert">${model.refusal()}</p>@endif
    <ul>@for(var consequence : form.consequences())<li>${consequence}</li>@endfor</ul>
    @if(!model.obstacle().isEmpty())
    <p data-testid="obstacle">${model.obstacle()}</p>
    @else
    <form class="form" method="post">
        @template.part.form(csrf = model.csrf())
        <input type="hidden" name="version" value="${form.version()}">
        @for(var field : form.fields())
        <label for="${field.name()}">${field.label()}</label>
        <input id="${field.name()}" name="${field.name()}" value="${field.value()}" maxlength="300" required
            autocomplete="off" autocapitalize="none" spellcheck="false" aria-describedby="${field.name()}-hint">
        <span class="small" id="${field.name()}-hint">${field.hint()}</span>
        @endfor
        <label for="reason">Reason (saved in the audit log@if(model.concernsNamespace()) and visible to the namespace's
            users@endif)</label>
        <input id="reason" name="reason" value="${model.reason()}" maxlength="200" required autocomplete="off">
        @if(!form.confirmation().isEmpty())
            <label class="confirm"><input type="checkbox" name="confirmed" value="yes"
                    required> ${form.confirmation()}</label>
        @endif
        <button class="button primary danger" type="submit">${form.button()}</button>
    </form>
    @endif
    <p><a href="${form.returnPath()}">Cancel</a></p>
</section>
</div>
