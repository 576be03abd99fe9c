@import io.rollcall.server.admin.web.ErrorReport
@param ErrorReport model
<section class="card narrow" data-testid="error">
    <h1>${model.heading()}</h1>
    <p>@template.part.advice(text = model.message())</p>
    <p><a href="/">Go to the overview</a> <span class="muted">(status ${model.status()})</span></p>
</section>
