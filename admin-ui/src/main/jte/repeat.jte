@import io.rollcall.server.admin.web.FormSubmissions
@param FormSubmissions.Repeat model
<div class="page">
<section class="card narrow" data-testid="repeat">
    <h1>This was already submitted</h1>
    <p>The gateway has received this form before, and did not act on it again.</p>
    @if(!model.secretAdvice().isEmpty())<p>${model.secretAdvice()}</p>@endif
    <p><a href="${model.result()}">Show the present state</a></p>
</section>
</div>
