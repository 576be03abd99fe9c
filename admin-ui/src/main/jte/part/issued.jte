@import io.rollcall.admin.AccountTypes.Secret
@param Secret issued
@param String title
@param String note
<section class="card" data-testid="issued">
    <h2>${title} ${issued.name()}</h2>
    <p class="secret"><code data-testid="secret">${issued.secret()}</code></p>
    <p>Copy this secret now. It will not be shown again. ${note}</p>
</section>
