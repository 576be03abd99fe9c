@import io.rollcall.server.admin.run.RunTable
@param RunTable table
<section class="card" aria-labelledby="h-runs" data-testid="runs">
    <div class="card-head">
        <h2 id="h-runs">Runs</h2>
        <a class="button copy" id="runs-json" href="/api/v1/namespaces/${table.namespace()}/runs">JSON</a>
    </div>
    @template.namespace.runrows(rows = table.latest(), hasNames = table.hasNames())
    @if(!table.earlier().isEmpty())
    <details class="earlier" id="earlier-runs">
        <summary id="earlier-runs-summary">${table.earlierLabel()}</summary>
        @template.namespace.runrows(rows = table.earlier(), hasNames = table.hasNames())
    </details>
    @endif
</section>
