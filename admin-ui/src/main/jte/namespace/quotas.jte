@import io.rollcall.server.admin.namespaces.QuotasModel
@import io.rollcall.server.admin.page.Formats
@param QuotasModel model
<div class="page">
<div>
    <p class="small"><a href="/namespaces/${model.namespace()}">${model.namespace()}</a></p>
    <h1>Quotas of ${model.namespace()}</h1>
</div>
<section class="card" aria-label="Quotas" data-testid="all-quotas">
    <table class="table stack">
        <thead><tr><th scope="col">Resource</th><th scope="col">Setting</th><th scope="col" class="right">In use</th><th scope="col" class="right">Limit</th></tr></thead>
        <tbody>
        @for(var quota : model.quotas())
        <tr data-quota="${quota.setting()}">
<th scope="row">${quota.resource()}</th>
<td data-label="Setting"><code>${quota.setting()}</code></td>
<td data-label="In use" class="right num nowrap">@if(quota.used().isPresent())${Formats.amount(quota.used().getAsLong(), quota.isBytes())}@else<span class="muted">n/a (rate)</span>@endif</td>
<td data-label="Limit" class="right num nowrap"><strong>${Formats.amount(quota.limit(), quota.isBytes())}</strong></td>
        </tr>
        @endfor
        </tbody>
    </table>
    @if(model.mayChange())<p class="actions"><a class="button" id="settings" href="/namespaces/${model.namespace()}/settings">Change…</a></p>@else<p class="small">Only administrators of all namespaces can change quotas, because quotas divide the gateway's capacity among tenants.</p>@endif
</section>
</div>
