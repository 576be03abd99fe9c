@import io.rollcall.server.admin.account.AccountsPage
@param AccountsPage.Confirmation model
<div class="page">
<section class="card narrow action">
    <h1 class="wrap">${model.question()}</h1>
    <p>${model.consequence()}</p>
    <form class="form" method="post">
        @template.part.form(csrf = model.csrf())
        <input type="hidden" name="version" value="${model.account().editVersion()}">
        <button class="button primary danger" type="submit">${model.button()}</button>
    </form>
    <p><a href="/accounts/${model.account().name()}">Cancel</a></p>
</section>
</div>
