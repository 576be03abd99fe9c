@import io.rollcall.server.admin.web.ErrorReport
@param ErrorReport model
<section class="card narrow" data-testid="error">
    <h1>${model.heading()}</h1>
    @if(model.formPage().isEmpty())
    <p>@template.part.advice(text = model.message())</p>
    @else
    <p class="refusal" role="alert">${model.message()}</p>
    <p><a class="button primary" id="reopen" href="${model.formPage()}">Open the form again</a></p>
    @endif
    <p><a href="/">Go to the overview</a> <span class="muted">(status ${model.status()})</span></p>
</section>
